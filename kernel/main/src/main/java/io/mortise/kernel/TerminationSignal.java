// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel;

import java.lang.reflect.Proxy;

/**
 * Makes the process exit with code 0 on SIGTERM, which service managers send to request an orderly
 * stop. By default the JVM exits with 143, which systemd treats as a failure. Ctrl-C still exits
 * with 130.
 */
final class TerminationSignal {
    private TerminationSignal() {}

    /**
     * Installs the signal handler. Uses reflection, because javac warns about every use of {@code
     * sun.misc.Signal} although the JDK supports it.
     */
    static void endWithSuccess() {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Object exit =
                    Proxy.newProxyInstance(
                            TerminationSignal.class.getClassLoader(),
                            new Class<?>[] {handler},
                            (self, method, arguments) -> {
                                if (method.getName().equals("handle")) {
                                    System.exit(0);
                                }
                                return null;
                            });
            Object termination = signal.getConstructor(String.class).newInstance("TERM");
            signal.getMethod("handle", signal, handler).invoke(null, termination, exit);
        } catch (ReflectiveOperationException unsupported) {
            // The process keeps the JVM's default exit code, 143.
        }
    }
}
