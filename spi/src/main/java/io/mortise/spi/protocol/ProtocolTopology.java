// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Implemented by a {@link Protocol} whose exchanges, queues, bindings and policies the
 * administration can declare. It covers only objects that last until they are deleted: not the
 * built-in, transient, exclusive, auto-delete or server-named ones, nor their bindings.
 *
 * <p>Methods may be called from any thread that may block. They throw a {@link RefusedException} if
 * a request is refused, or if the stored objects are not loaded yet.
 */
@ConsumerType
public interface ProtocolTopology {
    /**
     * Returns all of a tenant's objects of one type, in no defined order. The kernel checks who may
     * see them.
     */
    <T extends TopologyObject> Stream<T> objects(TenantId tenant, Class<T> type);

    /**
     * Performs the checks of {@link #put} without changing anything.
     *
     * @param planned exchanges and queues that will exist by then, as the ends of a binding
     */
    Check check(Actor actor, TopologyObject object, List<TopologyObject> planned);

    /**
     * Creates an object, or replaces a policy, with the rights that a client would need. It refuses
     * to change an existing exchange or queue. Returns when the change is durable.
     *
     * @return false if the object existed as given
     */
    boolean put(Actor actor, TopologyObject object);

    /**
     * Deletes an object with its messages and bindings, with the rights that a client would need.
     * An exchange, a queue and a policy are found by name, and their other components are ignored.
     *
     * @return false if there is no such object
     */
    boolean delete(Actor actor, TopologyObject object);

    /**
     * Like {@link #delete} for a queue, but lets the caller delete the broker's queue, so that it
     * can check the messages in the same step. By default, it refuses with {@code UNSUPPORTED}.
     *
     * @param ifUnused true to refuse with {@code IN_USE} if the queue has consumers
     * @param deletion replaces {@link io.mortise.spi.queue.Queue#delete}. If its stage fails, the
     *     bindings stay. It does not block
     */
    default boolean deleteQueue(
            Actor actor, String queue, boolean ifUnused, Supplier<CompletionStage<Long>> deletion) {
        throw new RefusedException(
                Reason.UNSUPPORTED, "the queue's plugin cannot guard a deletion: upgrade it");
    }

    /**
     * Returns the topic that stores the messages of one exchange only, or null if the exchange has
     * none. Its delayed messages reach no queue once the exchange is deleted. By default, it
     * refuses with {@code UNSUPPORTED}.
     */
    default @Nullable String topicOfExchange(TenantId tenant, String exchange) {
        throw new RefusedException(
                Reason.UNSUPPORTED,
                "the plugin cannot preview the deletion of an exchange: upgrade it");
    }

    /**
     * Returns the queues that would keep less after a change of a policy, including those that the
     * actor may not see. It refuses what {@link #put} or {@link #delete} would refuse, and changes
     * nothing. By default, it refuses with {@code UNSUPPORTED}.
     *
     * @param deleted true if the policy would be deleted, and false if it would be stored
     */
    default List<Tightening> tightenings(
            Actor actor, TopologyObject.PolicyObject policy, boolean deleted) {
        throw new RefusedException(
                Reason.UNSUPPORTED, "the plugin cannot preview a change of a policy: upgrade it");
    }

    /**
     * The effect of a changed policy on one queue.
     *
     * @param queue the name, as in {@link io.mortise.spi.queue.QueueSpec#name}
     * @param changes the settings by which it would keep less, such as {@code max-length: 5}
     * @param options the options that it would have
     * @param topicConfigs the configs that the topic of a stream would get; empty for other queues
     */
    record Tightening(
            String queue,
            List<String> changes,
            QueueOptions options,
            Map<String, String> topicConfigs) {
        public Tightening {
            changes = List.copyOf(changes);
            topicConfigs = Map.copyOf(topicConfigs);
        }
    }

    /**
     * The sender of a request.
     *
     * @param principal the sender's principal in the tenant of the objects
     * @param host the sender's address, for the access rules
     */
    record Actor(Principal principal, String host) {}

    /**
     * The result of {@link #check}.
     *
     * @param changes false if the object exists as given
     * @param refusals the reasons why {@link #put} would fail, by the name of the object's
     *     component. The key is {@code arguments.NAME} for one argument, and empty for the whole
     *     object
     */
    record Check(boolean changes, Map<String, Refusal> refusals) {
        public Check {
            refusals = Collections.unmodifiableMap(new LinkedHashMap<>(refusals));
        }
    }
}
