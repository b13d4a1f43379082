// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.tools.command.MQAdminStartup;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;

/** mqadmin's own commands, run in this JVM, one at a time. */
final class MqAdmin extends MQAdminStartup {
    private MqAdmin() {}

    /** What it prints; {@code ADDRESS} stands for the name server's. */
    static String run(String address, String line) {
        return run((line + " -n ADDRESS").replace("ADDRESS", address));
    }

    /** The same of a line that names its name server. */
    static synchronized String run(String line) {
        PrintStream out = System.out;
        PrintStream err = System.err;
        var printed = new ByteArrayOutputStream();
        var both = new PrintStream(printed, true, UTF_8);
        System.setOut(both);
        System.setErr(both);
        try (var _ = new ShutdownWaker()) {
            SUB_COMMANDS.clear(); // some keep the clients of their last run
            main0(line.split(" ", -1), RocketClients.signing("nobody", "has-users"));
        } finally {
            System.setOut(out);
            System.setErr(err);
            System.clearProperty(MixAll.NAMESRV_ADDR_PROPERTY);
        }
        return printed.toString(UTF_8);
    }
}
