// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Runs many instances of a tool concurrently in one JVM, each on its own thread, so that 200
 * instances of Kafka's ProducerPerformance do not need 200 JVMs.
 */
public final class ManyRuns {
    private ManyRuns() {}

    /**
     * Takes the number of instances, the tool's class name and the tool's arguments. Exits with 1
     * if an instance throws.
     */
    public static void main(String[] arguments) throws Exception {
        Method tool = Class.forName(arguments[1]).getMethod("main", String[].class);
        String[] given = Arrays.copyOfRange(arguments, 2, arguments.length);
        List<Thread> runs = new ArrayList<>();
        for (int i = Integer.parseInt(arguments[0]); i > 0; i--) {
            runs.add(Thread.ofPlatform().start(() -> run(tool, given)));
        }
        for (Thread run : runs) {
            run.join();
        }
    }

    private static void run(Method tool, String[] arguments) {
        try {
            tool.invoke(null, (Object) arguments);
        } catch (ReflectiveOperationException e) {
            System.err.println(tool + " failed: " + e.getCause());
            System.exit(1);
        }
    }
}
