// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.RuntimeMXBean;

import javax.management.JMException;
import javax.management.ObjectName;

/**
 * What the broker's process takes of its machine, where RabbitMQ tells what Erlang's does: threads
 * are the nearest that there is to its processes.
 */
public final class ProcessFigures {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessFigures.class);

    /** More threads than this no Linux has. */
    private static final long MAX_THREADS = 4_194_304;

    private ProcessFigures() {}

    /** Files and sockets that are open; -1 where the system does not say. */
    public static long openFiles() {
        return ofSystem("OpenFileDescriptorCount");
    }

    /** How many may be. */
    public static long mostFiles() {
        return ofSystem("MaxFileDescriptorCount");
    }

    private static long ofSystem(String attribute) {
        try {
            Object value =
                    ManagementFactory.getPlatformMBeanServer()
                            .getAttribute(
                                    new ObjectName("java.lang:type=OperatingSystem"), attribute);
            return value instanceof Long number ? number : -1;
        } catch (JMException e) {
            LOG.debug("no {} on this system", attribute, e);
            return -1;
        }
    }

    public static long threads() {
        return ManagementFactory.getThreadMXBean().getThreadCount();
    }

    public static long mostThreads() {
        return MAX_THREADS;
    }

    /** Bytes of the heap that are in use. */
    public static long heapBytes() {
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    public static long mostHeapBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    public static long collections() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }

    public static long uptimeMillis() {
        return runtime().getUptime();
    }

    /** In milliseconds since 1970. */
    public static long startMillis() {
        return runtime().getStartTime();
    }

    private static RuntimeMXBean runtime() {
        return ManagementFactory.getRuntimeMXBean();
    }

    /** What stands in the place of Erlang's version. */
    public static String platform() {
        return "Java " + Runtime.version();
    }
}
