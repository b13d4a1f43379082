// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.session;

import io.mortise.spi.protocol.ConnectedClient.Activity;
import io.mortise.spi.protocol.ConnectedClient.Source;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What one client has told of itself in its requests, kept for the administration: a reference for
 * each request that says something, nothing for each message. Event loop.
 */
public final class ClientNotes {
    private String software = "";
    private String group = "";
    private Fetched fetched = List::of;

    /** What a fetch names. */
    public interface Fetched {
        /** Its topics, with the partitions and offsets. */
        List<Source> sources();
    }

    /** Its library, as ApiVersions names it (KIP-511). */
    public void software(String name, String version) {
        software = (name + " " + version).strip();
    }

    /** It acts for a group; empty: it has left it. */
    public void group(String id) {
        group = id;
    }

    /** Its latest fetch. */
    public void fetches(Fetched targets) {
        fetched = targets;
    }

    /** Consumers keep their own positions: nothing is in flight. */
    Activity activity(int requests) {
        List<Source> sources = new ArrayList<>();
        if (!group.isEmpty()) {
            sources.add(new Source(group, "consumer group"));
        }
        sources.addAll(fetched.sources());
        Map<String, String> details = new LinkedHashMap<>();
        if (!software.isEmpty()) {
            details.put("software", software);
        }
        details.put("requests under way", Integer.toString(requests));
        return new Activity(sources, 0, details, null);
    }
}
