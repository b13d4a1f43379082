// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

/** Ends a load generator at its first failure, on whichever thread it occurs. */
final class Run {
    interface Task {
        void run() throws Exception;
    }

    private Run() {}

    static void fail(Object cause) {
        System.err.println("FAILED: " + cause);
        Runtime.getRuntime().halt(1);
    }

    static void orFail(Task task) {
        try {
            task.run();
        } catch (Exception e) {
            e.printStackTrace();
            fail(e);
        }
    }

    /** Runs a task over and over on a daemon thread. */
    static void repeat(String name, Task task) {
        Thread.ofPlatform()
                .name(name)
                .daemon()
                .start(
                        () -> {
                            while (true) {
                                orFail(task);
                            }
                        });
    }
}
