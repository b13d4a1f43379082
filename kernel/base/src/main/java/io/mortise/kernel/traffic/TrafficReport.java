// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.traffic;

import io.mortise.kernel.stream.Body;
import io.mortise.kernel.stream.Wire;
import io.netty.buffer.ByteBuf;

import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/** The traffic of one node since its last report, and the response to {@code Signal.TRAFFIC}. */
public record TrafficReport(List<TopicUse> topics, List<ClientUse> clients) implements Body {
    public static final TrafficReport EMPTY = new TrafficReport(List.of(), List.of());

    /**
     * The traffic of one connection.
     *
     * @param address the client's host and port, which also identify a forwarded connection
     */
    public record ClientUse(
            String tenant, String plugin, String address, String name, Volume volume) {
        public ClientUse plus(ClientUse other) {
            return new ClientUse(tenant, plugin, address, other.name, volume.plus(other.volume));
        }

        private static ClientUse read(ByteBuf in) {
            return new ClientUse(
                    Wire.getText(in),
                    Wire.getText(in),
                    Wire.getText(in),
                    Wire.getText(in),
                    Volume.read(in));
        }

        private void write(ByteBuf out) {
            List.of(tenant, plugin, address, name).forEach(it -> Wire.putText(out, it));
            volume.write(out);
        }
    }

    /**
     * The traffic of one protocol in one topic.
     *
     * @param topic the first level of the addresses, which need not be an existing topic
     * @param busiest the clients that have published or received the most messages of the topic
     */
    public record TopicUse(
            String tenant, String topic, String plugin, Volume volume, List<ClientUse> busiest) {
        private static TopicUse read(ByteBuf in) {
            return new TopicUse(
                    Wire.getText(in),
                    Wire.getText(in),
                    Wire.getText(in),
                    Volume.read(in),
                    Wire.getList(in, ClientUse::read));
        }

        private void write(ByteBuf out) {
            List.of(tenant, topic, plugin).forEach(it -> Wire.putText(out, it));
            volume.write(out);
            Wire.putList(out, busiest, (to, it) -> it.write(to));
        }
    }

    /** Returns a report with at most that many of the busiest topics, and as many clients. */
    public TrafficReport limitedTo(int max) {
        return new TrafficReport(
                busiest(topics, TopicUse::volume, max), busiest(clients, ClientUse::volume, max));
    }

    private static <T> List<T> busiest(List<T> all, Function<T, Volume> volume, int max) {
        Comparator<T> order =
                Comparator.comparing(
                        volume,
                        Comparator.comparingLong(it -> -it.messagesIn() - it.messagesOut()));
        return all.size() <= max ? all : all.stream().sorted(order).limit(max).toList();
    }

    public static TrafficReport read(ByteBuf in) {
        return new TrafficReport(
                Wire.getList(in, TopicUse::read), Wire.getList(in, ClientUse::read));
    }

    @Override
    public void write(ByteBuf out) {
        Wire.putList(out, topics, (to, it) -> it.write(to));
        Wire.putList(out, clients, (to, it) -> it.write(to));
    }
}
