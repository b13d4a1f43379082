// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The routes for {@code /feature-flags}, from which RabbitMQ clients learn a broker's capabilities,
 * and for {@code /deprecated-features}, which is empty. Only supported flags are listed, and they
 * are always enabled.
 */
final class FeatureRoutes {
    private static final Map<String, String> FLAGS = new LinkedHashMap<>();

    static {
        FLAGS.put("classic_queue_type_delivery_support", "Classic queues have no mirrors");
        FLAGS.put("drop_unroutable_metric", "Unroutable messages are counted");
        FLAGS.put("empty_basic_get_metric", "basic.get on empty queues is counted");
        FLAGS.put("implicit_default_bindings", "Queues are bound to the default exchange");
        FLAGS.put("quorum_queue", "Queues of type quorum");
        FLAGS.put("stream_filtering", "x-stream-filter");
        FLAGS.put("stream_queue", "Queues of type stream");
        FLAGS.put("user_limits", "Limits of connections and channels for each user");
        FLAGS.put("virtual_host_metadata", "Description, tags and default queue type");
    }

    private FeatureRoutes() {}

    static void add(Routes routes) {
        routes.add("GET", "/feature-flags", call -> Listing.of(call.query(), flags()));
        routes.add("PUT", "/feature-flags/{name}/enable", FeatureRoutes::enable);
        routes.add("GET", "/deprecated-features", _ -> List.of());
        routes.add("GET", "/deprecated-features/used", _ -> List.of());
    }

    private static List<Map<String, @Nullable Object>> flags() {
        return FLAGS.entrySet().stream()
                .map(
                        it ->
                                ManagementJson.object(
                                        "name", it.getKey(),
                                        "desc", it.getValue(),
                                        "doc_url", "",
                                        "state", "enabled",
                                        "stability", "required",
                                        "provided_by", "rabbit"))
                .toList();
    }

    /** Accepts a request to enable a supported flag. All supported flags are already enabled. */
    private static Object enable(Call call) {
        call.need(Tag.ADMINISTRATOR);
        if (!FLAGS.containsKey(call.variable("name"))) {
            throw ApiException.badRequest(
                    "feature flag '" + call.variable("name") + "' is not supported");
        }
        return Answer.NO_CONTENT;
    }
}
