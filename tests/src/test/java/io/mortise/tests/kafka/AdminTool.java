// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.utils.internals.Exit;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicReference;

/**
 * One of Apache Kafka's command-line tools, run by its main method in this JVM. One at a time: it
 * takes over the standard streams.
 *
 * @param bootstrap what it is given as {@code --bootstrap-server}
 */
record AdminTool(Main main, String bootstrap) {
    interface Main {
        void run(String[] arguments) throws Exception;
    }

    /**
     * @param printed to both streams, with single spaces between the columns of tables
     */
    record Outcome(int status, String printed) {}

    /** What a run prints that ends with status 0. Arguments are separated by spaces. */
    String run(String arguments) {
        Outcome outcome = attempt(arguments);
        assertThat(outcome.status).as(outcome.printed).isZero();
        return outcome.printed;
    }

    /** What a run prints that ends with another status. */
    String refused(String arguments) {
        Outcome outcome = attempt(arguments);
        assertThat(outcome.status).as(outcome.printed).isNotZero();
        return outcome.printed;
    }

    /**
     * @param arguments {@code BOOTSTRAP} stands for the option that names the broker, which comes
     *     first without that
     */
    Outcome attempt(String arguments) {
        String line = arguments.contains("BOOTSTRAP") ? arguments : "BOOTSTRAP " + arguments;
        String[] words = line.replace("BOOTSTRAP", "--bootstrap-server " + bootstrap).split(" +");
        var bytes = new ByteArrayOutputStream();
        int status = runPrintingTo(new PrintStream(bytes, true, StandardCharsets.UTF_8), words);
        return new Outcome(
                status, bytes.toString(StandardCharsets.UTF_8).replaceAll("[ \t]+", " "));
    }

    private int runPrintingTo(PrintStream printed, String[] words) {
        PrintStream out = System.out;
        PrintStream err = System.err;
        var status = new AtomicReference<Integer>();
        System.setOut(printed);
        System.setErr(printed);
        Exit.setExitProcedure(
                (code, _) -> {
                    status.compareAndSet(null, code);
                    printed.close(); // some tools catch what is thrown here, and print it
                    throw new Exited();
                });
        try {
            main.run(words);
            return status.get() == null ? 0 : status.get();
        } catch (Exited e) {
            return status.get();
        } catch (Exception e) { // as the JVM would end
            printed.println(e);
            return 1;
        } finally {
            Exit.resetExitProcedure();
            System.setOut(out);
            System.setErr(err);
        }
    }

    private static final class Exited extends RuntimeException {
        private static final long serialVersionUID = 1;
    }
}
