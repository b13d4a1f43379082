// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.role;

import io.mortise.kernel.config.Features;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.protocol.AppendStream;
import io.mortise.spi.protocol.Connection;

import java.util.List;
import java.util.function.Consumer;

/** The service through which the plugins of a broker node append. */
public interface AppendService extends ClusterService {
    /** The stream of a node without this service, whose plugins forward their requests. */
    AppendStream UNAVAILABLE =
            new AppendStream() {
                @Override
                public boolean isAvailable() {
                    return false;
                }

                @Override
                public boolean writesToStore(Topic topic) {
                    return false;
                }

                @Override
                public boolean offer(
                        AppendStream.Append append,
                        Consumer<List<AppendStream.Result>> done,
                        Runnable retry) {
                    throw new RefusedException(
                            Reason.INVALID_CONFIG,
                            "a plugin appends on a broker node, but "
                                    + Features.installed().absence(Features.INGEST));
                }
            };

    AppendStream openAppends(String pluginId, Connection client);
}
