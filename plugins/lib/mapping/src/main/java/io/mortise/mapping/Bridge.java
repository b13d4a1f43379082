// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.record.Header;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Marks forwarded records, so that a sink and a source on the same topics form no loop. Immutable.
 *
 * <p>By default, a mark consists of the broker's id and a hash of the topic that the record leaves,
 * and a record is skipped only if it would return to that topic. So a record still passes from one
 * remote system to another, or back to a different topic. With {@link #NAME}, that name is the mark
 * of all topics.
 */
public final class Bridge {
    public static final Setting NAME =
            Setting.text(
                    "bridge.name",
                    "A sink and a source with the same name skip all of each other's records. By"
                        + " default, they skip those that would return to the topic that they came"
                        + " from.");

    private static final String HEADER = "mortise-bridge";

    /** The location of this broker's topics. */
    private static final String LOCAL = "";

    private final String name;

    /** Empty for a connector of release 0.4.0 or earlier, whose records get no default mark. */
    private final String brokerId;

    private final String from;
    private final String to;

    /** False if transforms can still change the topic to which a record goes. */
    private final boolean knowsDestination;

    private Bridge(TaskContext context, String from, String to, boolean knowsDestination) {
        this.name = context.settings().text(NAME.name());
        this.brokerId =
                context.qualifiedName().substring(context.connector().length()).replace("@", "");
        this.from = from;
        this.to = to;
        this.knowsDestination = knowsDestination;
    }

    /** Creates the bridge of a sink that writes to the system at an address. */
    public static Bridge ofSink(TaskContext context, String address) {
        return new Bridge(context, LOCAL, address, true);
    }

    /** Creates the bridge of a source that reads from the system at an address. */
    public static Bridge ofSource(TaskContext context, String address) {
        return new Bridge(context, address, LOCAL, !context.transformed());
    }

    /** Returns true if a record with these headers must not be forwarded to a topic. */
    public boolean wouldReturn(List<Header> headers, String destination) {
        if (name.isEmpty() && (brokerId.isEmpty() || !knowsDestination)) {
            return false;
        }
        for (Header header : headers) {
            if (header.name().equals(HEADER)
                    && Arrays.equals(header.value(), markOf(to, destination))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the headers with which a record of a topic is forwarded. */
    public List<Header> mark(List<Header> headers, String topic) {
        if (name.isEmpty() && brokerId.isEmpty()) {
            return headers;
        }
        List<Header> marked = new ArrayList<>(headers.size() + 1);
        marked.addAll(headers);
        marked.add(new Header(HEADER, markOf(from, topic)));
        return marked;
    }

    private byte[] markOf(String location, String topic) {
        if (!name.isEmpty()) {
            return name.getBytes(UTF_8);
        }
        var hash = new CRC32C();
        hash.update((location + '\n' + topic).getBytes(UTF_8));
        return (brokerId + '-' + HexFormat.of().toHexDigits((int) hash.getValue())).getBytes(UTF_8);
    }
}
