// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.plugin;

import io.mortise.kernel.config.Features;
import io.mortise.kernel.config.PluginSection;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Checks whether this node may run a bundle, without loading its classes. Thread-safe. */
final class BundleChecks {
    private final BundleStore store;
    private final BundleVerification verification;
    private final Function<String, PluginSection> settings;

    BundleChecks(
            BundleStore store,
            BundleInspection inspection,
            Function<String, PluginSection> settings) {
        this.store = store;
        this.verification =
                new BundleVerification(
                        inspection, store.exports(), PluginHost.class.getClassLoader());
        this.settings = settings;
    }

    /** Returns the problems of a received bundle. */
    BundleFindings review(BundleFile received) throws IOException {
        var faults = new ArrayList<String>();
        try {
            store.origin(received);
        } catch (RefusedException distrusted) {
            faults.add(distrusted.refusal().message());
        }
        BundleFindings findings = verification.findings(received);
        faults.addAll(findings.faults());
        return new BundleFindings(faults, findings.warnings());
    }

    /** Throws a {@link RefusedException} if this node's SPI or settings do not fit a bundle. */
    void requireRunnable(BundleStore.VerifiedBundle bundle) throws IOException {
        requireNoFaults(bundle.file());
        PluginDescriptor descriptor = bundle.contents().descriptor();
        PluginSettingsValidator.check(descriptor, settings.apply(descriptor.id()));
    }

    private void requireNoFaults(BundleFile file) throws IOException {
        List<String> faults = verification.faults(file);
        if (!faults.isEmpty()) {
            throw new RefusedException(Reason.INVALID_REQUEST, String.join("; ", faults));
        }
    }

    /** Returns the origin of a received bundle, or discards and refuses it. */
    Origin trusted(BundleFile received) throws IOException {
        try {
            return store.origin(received);
        } catch (RefusedException refused) {
            store.discard(received);
            throw refused;
        }
    }

    /** Returns the contents of a received bundle, or discards and refuses it. */
    BundleContents inspected(BundleFile received) throws IOException {
        try {
            BundleContents contents = received.contents();
            requireNoFaults(received);
            requireFeature(contents.descriptor());
            return contents;
        } catch (RefusedException refused) {
            store.discard(received);
            throw refused;
        }
    }

    private static void requireFeature(PluginDescriptor plugin) {
        Features features = Features.installed();
        String absent = features.absentForPluginKind(plugin.kind().text());
        if (absent != null) {
            throw new RefusedException(
                    Reason.UNSUPPORTED,
                    plugin.title() + " cannot run here, because " + features.absence(absent));
        }
    }
}
