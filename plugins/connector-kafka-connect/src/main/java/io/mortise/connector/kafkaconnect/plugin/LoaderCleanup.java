// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.plugin;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.beans.Introspector;
import java.lang.management.ManagementFactory;
import java.util.ResourceBundle;
import java.util.concurrent.TimeUnit;

import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;

/**
 * Removes the references that would keep a plugin's class loader alive: JDBC drivers, MBeans,
 * caches and threads.
 */
final class LoaderCleanup {
    private static final Logger LOG = LoggerFactory.getLogger(LoaderCleanup.class);
    private static final int LOOKS = 300;
    private static final long LOOK_MILLIS = 10;

    private LoaderCleanup() {}

    static void remove(PluginLoader loader) {
        loader.releaseDrivers();
        removeBeans(loader);
        ResourceBundle.clearCache(loader);
        Introspector.flushCaches();
        endThreads(loader);
    }

    private static void removeBeans(PluginLoader loader) {
        MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
        for (ObjectName name : beans.queryNames(null, null)) {
            try {
                if (loader.equals(beans.getClassLoaderFor(name))) {
                    beans.unregisterMBean(name);
                }
            } catch (JMException gone) {
                LOG.debug("Cannot unregister MBean {}; it may already be unregistered", name, gone);
            }
        }
    }

    /**
     * Waits up to three seconds for the plugin's threads to end, then interrupts the remaining ones
     * and clears their context class loader.
     */
    private static void endThreads(PluginLoader loader) {
        for (int i = 0; i < LOOKS && threadsOf(loader).length > 0; i++) {
            try {
                TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                break;
            }
        }
        for (Thread left : threadsOf(loader)) {
            LOG.warn("Interrupting leftover thread '{}' of {}", left.getName(), loader.getName());
            left.interrupt();
            left.setContextClassLoader(null);
        }
    }

    private static Thread[] threadsOf(PluginLoader loader) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !thread.equals(Thread.currentThread()))
                .filter(thread -> loader.equals(thread.getContextClassLoader()))
                .toArray(Thread[]::new);
    }
}
