// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.traffic;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.protocol.TrafficMeter;
import io.netty.util.NetUtil;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;

/**
 * The meter of one connection. It references no plugin, because its counts may outlive one.
 *
 * <p>With many connections, each object of a connection that a message touches is likely to be a
 * CPU cache miss. Consecutive messages of one topic are therefore counted in this object's own
 * fields, and added to their {@link Flow} when the topic changes or the interval ends.
 */
public final class ConnectionMeter implements TrafficMeter {
    private static final int MAX_NAME_LENGTH = 255;

    private final LoopTraffic loop;
    private final InetSocketAddress remote;
    private volatile String name = "";
    private TenantId tenant = TenantId.DEFAULT;

    private @Nullable Flow lastIn;
    private byte @Nullable [] levelIn;
    private long messagesIn;
    private long bytesIn;

    private @Nullable Flow lastOut;
    private byte @Nullable [] levelOut;
    private long messagesOut;
    private long bytesOut;

    public ConnectionMeter(LoopTraffic loop, InetSocketAddress remote) {
        this.loop = loop;
        this.remote = remote;
    }

    /** Sets the client's name and tenant. Called on the event loop. */
    public void identify(String clientName, TenantId clientTenant) {
        name = clientName.substring(0, Math.min(clientName.length(), MAX_NAME_LENGTH));
        tenant = clientTenant;
        forgetFlows();
    }

    /** Adds the pending counts to their flows, and stops using those flows. */
    void forgetFlows() {
        flushIn();
        flushOut();
    }

    private void flushIn() {
        if (lastIn != null) {
            lastIn.addIn(messagesIn, bytesIn);
        }
        lastIn = null;
        levelIn = null;
        messagesIn = 0;
        bytesIn = 0;
    }

    private void flushOut() {
        if (lastOut != null) {
            lastOut.addOut(messagesOut, bytesOut);
        }
        lastOut = null;
        levelOut = null;
        messagesOut = 0;
        bytesOut = 0;
    }

    private static boolean isFirstLevel(byte @Nullable [] level, byte[] address) {
        if (level == null || address.length < level.length) {
            return false;
        }
        // Names are short, so this loop avoids the set-up of a ranged Arrays.equals.
        for (int i = 0; i < level.length; i++) {
            if (level[i] != address[i]) {
                return false;
            }
        }
        return address.length == level.length || address[level.length] == '/';
    }

    @Override
    public void published(Address address, int payloadBytes) {
        if (!isFirstLevel(levelIn, address.bytes())) {
            flushIn();
            lastIn = loop.flow(this, tenant, address.bytes());
            levelIn = lastIn.level();
        }
        messagesIn++;
        bytesIn += payloadBytes;
    }

    @Override
    public void published(Topic topic, long messages, long bytes) {
        loop.run(() -> flow(topic).addIn(messages, bytes));
    }

    @Override
    public void delivered(Address address, int payloadBytes) {
        if (!isFirstLevel(levelOut, address.bytes())) {
            flushOut();
            lastOut = loop.flow(this, tenant, address.bytes());
            levelOut = lastOut.level();
        }
        messagesOut++;
        bytesOut += payloadBytes;
    }

    @Override
    public void delivered(Topic topic, long messages, long bytes) {
        if (messages > 0) {
            loop.run(() -> flow(topic).addOut(messages, bytes));
        }
    }

    @Override
    public void refused(Refusal refusal) {
        loop.run(() -> loop.refused(tenant, refusal));
    }

    @Override
    public void refusedByFullQueue(String queue) {
        loop.run(() -> loop.refusedByFullQueue(tenant, queue));
    }

    private Flow flow(Topic topic) {
        return loop.flow(this, topic.tenant(), topic.name().getBytes(UTF_8));
    }

    TrafficReport.ClientUse use(TenantId ofTenant, Volume volume) {
        return new TrafficReport.ClientUse(
                ofTenant.name(),
                loop.pluginId(),
                NetUtil.toSocketAddressString(remote),
                name,
                volume);
    }
}
