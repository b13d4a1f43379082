package ${package};

import io.mortise.testing.bundle.BundleTck;

/** Verifies the packaged bundle, and installs, restarts and uninstalls it in a broker. */
class BundleIT extends BundleTck {}
