package ${package};

import io.mortise.spi.storage.StorageEngineProvider;
import io.mortise.testing.bundle.PluginBundle;

import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the tests of {@link ReferenceEngineTest} on the packaged bundle, inside Felix. */
class ReferenceEngineIT extends ReferenceEngineTest {
    @RegisterExtension static final PluginBundle BUNDLE = PluginBundle.packaged();

    @Override
    protected StorageEngineProvider provider() {
        return BUNDLE.provider(StorageEngineProvider.class);
    }
}
