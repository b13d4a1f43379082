package ${package};

import io.mortise.spi.security.AuthenticatorProvider;
import io.mortise.testing.bundle.PluginBundle;

import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the tests of {@link ApiKeysTest} on the packaged bundle, inside Felix. */
class ApiKeysIT extends ApiKeysTest {
    @RegisterExtension static final PluginBundle BUNDLE = PluginBundle.packaged();

    @Override
    protected AuthenticatorProvider provider() {
        return BUNDLE.provider(AuthenticatorProvider.class);
    }
}
