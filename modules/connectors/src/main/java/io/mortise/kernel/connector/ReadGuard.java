// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static io.mortise.kernel.connector.settings.ConnectorSettings.TOPICS_WITHOUT_COPIES;

import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/**
 * Stops a connector before it uses a record that its author must not read. Thread-safe.
 *
 * <p>A change of rights stops a connector only after a moment, so each read is checked against the
 * author's current rights. An author who is denied some topic may read the topic of an exchange
 * only while that has no copies, so the definition lists such topics in the setting {@code
 * topics.without.copies}.
 */
public final class ReadGuard {
    /** The guard of a reader that may read everything. */
    static final ReadGuard NONE = new ReadGuard(Set.of(), (_, _) -> true, () -> {});

    private final Set<String> topics;
    private final BiPredicate<TenantId, String> isCopyFree;
    private final Runnable authorCheck;

    private ReadGuard(
            Set<String> topics, BiPredicate<TenantId, String> isCopyFree, Runnable authorCheck) {
        this.authorCheck = authorCheck;
        this.topics = topics;
        this.isCopyFree = isCopyFree;
    }

    static ReadGuard of(
            ConnectorDefinition connector,
            BiPredicate<TenantId, String> isCopyFree,
            Runnable authorCheck) {
        return new ReadGuard(topicsOf(connector), isCopyFree, authorCheck);
    }

    /** Returns a definition that also guards the given topics. */
    public static ConnectorDefinition addTo(ConnectorDefinition connector, List<String> topics) {
        Set<String> all = topicsOf(connector);
        if (!all.addAll(topics)) {
            return connector;
        }
        Map<String, String> settings = new HashMap<>(connector.settings());
        settings.put(TOPICS_WITHOUT_COPIES, String.join(",", all));
        return new ConnectorDefinition(
                connector.name(),
                connector.tenant(),
                connector.plugin(),
                connector.topics(),
                settings,
                connector.paused());
    }

    /** Parses the stored text, so that no default or secret reference can remove a topic. */
    private static Set<String> topicsOf(ConnectorDefinition connector) {
        Set<String> topics = new TreeSet<>();
        Arrays.stream(connector.settings().getOrDefault(TOPICS_WITHOUT_COPIES, "").split(",", -1))
                .map(String::strip)
                .filter(it -> !it.isEmpty())
                .forEach(topics::add);
        return topics;
    }

    /**
     * Called after a read, and before its records are used. A topic loses its mark before the first
     * copy is appended, so a read that passes this check has no copy. On a node of the pool, it
     * blocks until the active node has answered, which also brings the marks up to date.
     *
     * @throws RefusedException with {@code NOT_AUTHORIZED} if the author has lost a right, or if
     *     the batch may contain a denied copy
     */
    void check(Topic topic) {
        authorCheck.run();
        if (topics.contains(topic.name()) && !isCopyFree.test(topic.tenant(), topic.name())) {
            throw new RefusedException(
                    Reason.NOT_AUTHORIZED,
                    ("topic '%s' may now hold copies of a topic that the connector's author is"
                                    + " denied. To continue, a user who may read them must remove"
                                    + " it from the setting %s")
                            .formatted(topic.name(), TOPICS_WITHOUT_COPIES));
        }
    }
}
