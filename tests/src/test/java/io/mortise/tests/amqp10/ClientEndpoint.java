// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import org.apache.qpid.jms.JmsConnectionFactory;
import org.jspecify.annotations.Nullable;

import javax.net.ssl.SSLContext;

/**
 * A listener of the broker, as the client libraries reach it.
 *
 * @param tls the context that trusts the broker, or null without TLS
 */
record ClientEndpoint(int port, @Nullable SSLContext tls) {
    static final String HOST = "127.0.0.1";
    static final String USER = "ann";
    static final String PASSWORD = "secret-of-ann";

    String scheme() {
        return tls == null ? "amqp" : "amqps";
    }

    String url() {
        return "%s://%s:%s@%s:%d".formatted(scheme(), USER, PASSWORD, HOST, port);
    }

    /** Returns a name that the same test does not use on the other endpoint. */
    String name(String prefix) {
        return prefix + "-" + scheme();
    }

    JmsConnectionFactory jms() {
        var factory =
                new JmsConnectionFactory(USER, PASSWORD, scheme() + "://" + HOST + ":" + port);
        factory.setConnectTimeout(Amqp10Fixture.WAIT_MILLIS);
        factory.setSslContext(tls);
        return factory;
    }

    @Override
    public String toString() {
        return scheme();
    }
}
