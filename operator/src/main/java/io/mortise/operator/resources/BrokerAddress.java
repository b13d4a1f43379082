// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.resources;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.operator.cluster.ClusterAccess;

import java.util.Set;

/** The broker that a resource names. */
sealed interface BrokerAddress {
    String FIELD = "spec.broker";

    /** A {@code MortiseCluster} in the resource's namespace. */
    record Cluster(String name) implements BrokerAddress {}

    /** Any broker, with the name of the Secret that has its login. */
    record Url(String url, String secret) implements BrokerAddress {}

    /** Returns a text that is equal for all resources that name a broker in the same way. */
    default String key(String namespace) {
        return switch (this) {
            case Cluster cluster -> namespace + "/" + cluster.name();
            case Url url -> url.url().replaceFirst("/$", "");
        };
    }

    /** Returns true if this address is a URL of the cluster that another one names. */
    default boolean isUrlOf(BrokerAddress other, String otherNamespace) {
        return this instanceof Url url
                && other instanceof Cluster cluster
                && ClusterAccess.isUrlOf(url.url(), otherNamespace, cluster.name());
    }

    /** Reads the field {@code broker}, or throws {@link InvalidSpec}. */
    static BrokerAddress parse(JsonNode json) {
        json.forEachEntry(
                (key, value) -> {
                    if (!Set.of("cluster", "url", "secret").contains(key)) {
                        throw new InvalidSpec(
                                FIELD, "unknown field '" + key + "'; known: cluster, url, secret");
                    }
                    if (!value.isTextual()) {
                        throw new InvalidSpec(FIELD + "." + key, "must be text");
                    }
                });
        if (json.size() == 1 && json.has("cluster")) {
            return new Cluster(name(json, "cluster"));
        }
        if (json.size() == 2 && json.has("url") && json.has("secret")) {
            return new Url(json.get("url").asText(), name(json, "secret"));
        }
        throw new InvalidSpec(FIELD, "must have either 'cluster', or 'url' and 'secret'");
    }

    private static String name(JsonNode json, String field) {
        String name = json.get(field).asText();
        if (!name.matches(NamespaceSecrets.NAME)) {
            throw new InvalidSpec(
                    FIELD + "." + field,
                    "must be the name of an object in this resource's namespace");
        }
        return name;
    }
}
