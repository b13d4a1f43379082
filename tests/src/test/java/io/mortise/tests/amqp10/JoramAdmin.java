// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import org.objectweb.jtests.jms.admin.Admin;

import java.util.Properties;
import java.util.UUID;

import javax.naming.Context;
import javax.naming.InitialContext;
import javax.naming.NamingException;

/**
 * Provides the Joram suite with factories and destinations of Qpid JMS. Runs in the process that
 * {@link JoramTest} starts.
 */
public final class JoramAdmin implements Admin {
    private final String url = System.getenv("URL");
    private final Properties names = new Properties();

    @Override
    public String getName() {
        return "Mortise";
    }

    @Override
    public Context createContext() throws NamingException {
        names.setProperty(
                Context.INITIAL_CONTEXT_FACTORY,
                "org.apache.qpid.jms.jndi.JmsInitialContextFactory");
        return new InitialContext(names);
    }

    @Override
    public void createConnectionFactory(String name) {
        names.setProperty("connectionfactory." + name, url + "?jms.connectTimeout=60000");
    }

    @Override
    public void createQueueConnectionFactory(String name) {
        createConnectionFactory(name);
    }

    @Override
    public void createTopicConnectionFactory(String name) {
        createConnectionFactory(name);
    }

    /** Names a new queue, so that a test does not receive the messages of an earlier one. */
    @Override
    public void createQueue(String name) {
        names.setProperty("queue." + name, name + UUID.randomUUID());
    }

    @Override
    public void createTopic(String name) {
        names.setProperty("topic." + name, name + UUID.randomUUID());
    }

    @Override
    public void deleteQueue(String name) {}

    @Override
    public void deleteTopic(String name) {}

    @Override
    public void deleteConnectionFactory(String name) {}

    @Override
    public void deleteQueueConnectionFactory(String name) {}

    @Override
    public void deleteTopicConnectionFactory(String name) {}

    @Override
    public void startServer() {}

    @Override
    public void stopServer() {}

    @Override
    public void start() {}

    @Override
    public void stop() {}
}
