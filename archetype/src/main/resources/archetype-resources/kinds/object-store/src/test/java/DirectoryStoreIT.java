package ${package};

import io.mortise.spi.objects.ObjectStoreProvider;
import io.mortise.testing.bundle.PluginBundle;

import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the tests of {@link DirectoryStoreTest} on the packaged bundle, inside Felix. */
class DirectoryStoreIT extends DirectoryStoreTest {
    @RegisterExtension static final PluginBundle BUNDLE = PluginBundle.packaged();

    @Override
    protected ObjectStoreProvider provider() {
        return BUNDLE.provider(ObjectStoreProvider.class);
    }
}
