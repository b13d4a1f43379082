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
 * The resource usage of the JVM, reported where RabbitMQ reports that of the Erlang VM. Threads are
 * reported in place of Erlang processes.
 */
public final class ProcessFigures {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessFigures.class);

    /** The upper limit of threads on Linux. */
    private static final long MAX_THREADS = 4_194_304;

    private ProcessFigures() {}

    /** Returns the number of open files and sockets, or -1 if unknown. */
    public static long openFiles() {
        return ofSystem("OpenFileDescriptorCount");
    }

    /** Returns the maximum number of open files and sockets, or -1 if unknown. */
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
            LOG.debug("The operating system attribute {} is not available", attribute, e);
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

    /** Returns the start time of the process in milliseconds since the epoch. */
    public static long startMillis() {
        return runtime().getStartTime();
    }

    private static RuntimeMXBean runtime() {
        return ManagementFactory.getRuntimeMXBean();
    }

    /** Returns the text that is reported as the Erlang version. */
    public static String platform() {
        return "Java " + Runtime.version();
    }
}
