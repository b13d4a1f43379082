// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.handler;

import io.mortise.protocol.rocketmq.codec.RequestCode;
import io.mortise.protocol.rocketmq.codec.ResponseCode;
import io.mortise.protocol.rocketmq.session.Handler;
import io.mortise.protocol.rocketmq.session.Rejection;
import io.mortise.protocol.rocketmq.session.Request;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Dispatches remoting requests by request code. The table is filled before the listener opens and
 * is then read by all event loops.
 */
public final class Handlers implements Handler, Registration {
    private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Map<Integer, Handler> byCode = new HashMap<>();
    private final NameServer names;
    private final BrokerAdministration broker;
    private final Assignments assignments;

    public Handlers(Remoting remoting) {
        this.names = new NameServer(remoting);
        this.broker = new BrokerAdministration(remoting.services());
        this.assignments = new Assignments(remoting);
        addNameServer();
        addProducers(remoting);
        addConsumers(remoting);
        addPop(remoting);
        addTopicsAndGroups(remoting);
        addClientsAndBroker(remoting);
        remoting.services()
                .context()
                .scheduler()
                .repeat(
                        () -> {
                            broker.sample();
                            remoting.locks().forgetExpired();
                            remoting.clients().forgetSilentConsumers();
                        },
                        SWEEP_NANOS);
    }

    public void add(int code, Handler handler) {
        byCode.put(code, handler);
    }

    private void addNameServer() {
        add(RequestCode.GET_ROUTEINFO_BY_TOPIC, names::route);
        add(RequestCode.GET_BROKER_CLUSTER_INFO, names::cluster);
        add(RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER, names::topics);
        add(RequestCode.GET_TOPICS_BY_CLUSTER, names::topics);
        add(RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_NS, names::systemTopics);
        add(RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_BROKER, names::systemTopics);
        add(RequestCode.PUT_KV_CONFIG, names::putValue);
        add(RequestCode.GET_KV_CONFIG, names::value);
        add(RequestCode.DELETE_KV_CONFIG, names::deleteValue);
        add(RequestCode.GET_KVLIST_BY_NAMESPACE, names::values);
    }

    private void addProducers(Remoting remoting) {
        var sends = new SendHandler(remoting);
        add(RequestCode.SEND_MESSAGE, it -> sends.send(it, SendFields.LONG));
        add(RequestCode.SEND_MESSAGE_V2, it -> sends.send(it, SendFields.SHORT));
        add(RequestCode.SEND_BATCH_MESSAGE, it -> sends.send(it, SendFields.SHORT));
        add(RequestCode.SEND_REPLY_MESSAGE, it -> sends.reply(it, SendFields.LONG));
        add(RequestCode.SEND_REPLY_MESSAGE_V2, it -> sends.reply(it, SendFields.SHORT));
        add(RequestCode.END_TRANSACTION, sends::endTransaction);
        add(RequestCode.RECALL_MESSAGE, sends::recall);
    }

    private void addConsumers(Remoting remoting) {
        var heartbeats = new HeartbeatHandler(remoting);
        var pulls = new PullHandler(remoting);
        var offsets = new OffsetHandler(remoting);
        add(RequestCode.HEART_BEAT, heartbeats::heartbeat);
        add(RequestCode.UNREGISTER_CLIENT, heartbeats::unregister);
        add(RequestCode.CHECK_CLIENT_CONFIG, heartbeats::checkSubscription);
        add(RequestCode.GET_CONSUMER_LIST_BY_GROUP, heartbeats::consumerIds);
        add(RequestCode.LOCK_BATCH_MQ, heartbeats::lock);
        add(RequestCode.UNLOCK_BATCH_MQ, heartbeats::unlock);
        add(RequestCode.PULL_MESSAGE, pulls::pull);
        add(RequestCode.LITE_PULL_MESSAGE, pulls::pull);
        add(RequestCode.CONSUMER_SEND_MSG_BACK, new SendBackHandler(remoting.services())::sendBack);
        add(RequestCode.QUERY_CONSUMER_OFFSET, offsets::committed);
        add(RequestCode.UPDATE_CONSUMER_OFFSET, offsets::commit);
        add(RequestCode.GET_MIN_OFFSET, offsets::min);
        add(RequestCode.GET_MAX_OFFSET, offsets::max);
        add(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, offsets::search);
        add(RequestCode.GET_EARLIEST_MSG_STORETIME, offsets::earliestTime);
        add(RequestCode.VIEW_MESSAGE_BY_ID, offsets::view);
        add(RequestCode.QUERY_MESSAGE, it -> new KeyQuery(remoting.services(), it).begin());
    }

    private void addPop(Remoting remoting) {
        var pops = new PopHandler(remoting);
        add(RequestCode.QUERY_ASSIGNMENT, assignments::query);
        add(RequestCode.SET_MESSAGE_REQUEST_MODE, assignments::setMode);
        add(RequestCode.POP_MESSAGE, pops::pop);
        add(RequestCode.ACK_MESSAGE, pops::acknowledge);
        add(RequestCode.BATCH_ACK_MESSAGE, pops::acknowledgeBatch);
        add(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, pops::changeInvisibleTime);
    }

    private void addTopicsAndGroups(Remoting remoting) {
        var topics = new TopicAdministration(remoting);
        var groups = new GroupAdministration(remoting);
        var progress = new GroupOffsetAdministration(remoting);
        add(RequestCode.UPDATE_AND_CREATE_TOPIC, topics::update);
        add(RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, topics::updateList);
        add(RequestCode.DELETE_TOPIC_IN_BROKER, topics::delete);
        add(RequestCode.DELETE_TOPIC_IN_NAMESRV, topics::delete);
        add(RequestCode.GET_TOPIC_CONFIG, topics::config);
        add(RequestCode.GET_ALL_TOPIC_CONFIG, topics::configs);
        add(RequestCode.GET_TOPIC_STATS_INFO, topics::statistics);
        add(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, groups::update);
        add(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST, groups::updateList);
        add(RequestCode.DELETE_SUBSCRIPTIONGROUP, groups::delete);
        add(RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG, groups::config);
        add(RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG, groups::configs);
        add(RequestCode.GET_CONSUME_STATS, progress::statistics);
        add(RequestCode.QUERY_TOPICS_BY_CONSUMER, progress::topics);
        add(RequestCode.QUERY_TOPIC_CONSUME_BY_WHO, progress::groups);
        add(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, progress::reset);
        add(RequestCode.CLONE_GROUP_OFFSET, progress::copy);
    }

    private void addClientsAndBroker(Remoting remoting) {
        var clients = new ClientAdministration(remoting);
        add(RequestCode.GET_CONSUMER_CONNECTION_LIST, clients::consumers);
        add(RequestCode.QUERY_SUBSCRIPTION_BY_CONSUMER, clients::subscription);
        add(RequestCode.GET_PRODUCER_CONNECTION_LIST, clients::producers);
        add(RequestCode.GET_ALL_PRODUCER_INFO, clients::allProducers);
        add(RequestCode.GET_CONSUMER_RUNNING_INFO, clients::runningInfo);
        add(RequestCode.CONSUME_MESSAGE_DIRECTLY, clients::consumeDirectly);
        add(RequestCode.GET_BROKER_RUNTIME_INFO, broker::runtime);
        add(RequestCode.VIEW_BROKER_STATS_DATA, broker::rates);
        add(RequestCode.GET_BROKER_CONFIG, broker::config);
    }

    @Override
    public void handle(Request request) {
        int code = request.command().code();
        if (code != RequestCode.GET_ROUTEINFO_BY_TOPIC) {
            request.caller(); // throws if the client is not authenticated
        }
        Handler handler = byCode.get(code);
        if (handler == null) {
            throw new Rejection(
                    ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                    "Mortise does not serve request code " + code + ": " + whyNot(code));
        }
        handler.handle(request);
    }

    private static String whyNot(int code) {
        if ((code >= 3001 && code <= 3010) || (code >= 50 && code <= 54)) {
            return "users and ACL rules are shared by all protocols; see 'mortise user' and"
                    + " 'mortise acl'";
        } else if ((code >= 901 && code <= 1018)
                || code == 103
                || code == 104
                || code == 217
                || code == 322) {
            return "Mortise is its own name server, and has no slaves and no controller";
        } else if (code >= 200_070 && code <= 200_079) {
            return "lite topics are not supported";
        }
        return switch (code) {
            case 25, 318, 319 ->
                    "its settings are in mortise.yaml, below plugins.protocol-rocketmq";
            case 27, 45, 60, 61, 306, 316, 321, 329, 354, 355, 2001, 2002, 2003, 2004, 5001 ->
                    "it does not use RocketMQ's commit log, consume queues or timer wheel; see"
                            + " 'mortise topic'";
            case 205, 327, 353 ->
                    "set the topic's perm, the group's consumeEnable, or a rule of 'mortise acl'";
            case 43, 303, 308, 317 ->
                    "use consumerProgress, topicStatus or the broker's metrics instead";
            case 200_052, 200_054, 200_055, 200_056 ->
                    "it needs no proxy; 5.x clients connect to its listener rocketmq-grpc";
            case 301, 302 -> "filter classes are not supported; use tags or SQL92";
            default -> "docs/conformance/rocketmq.md lists the supported requests";
        };
    }

    /** Removes the settings of a tenant that is being deleted. Blocks. */
    public void removeSettings(TenantId tenant) {
        names.removeSettings(tenant);
        assignments.removeSettings(tenant);
    }

    @Override
    public void close() {
        assignments.close();
        names.close();
    }
}
