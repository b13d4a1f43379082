// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.packages;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The package under the apt and dpkg of a Debian of the test's own. No systemd runs there: the test
 * starts what the unit says.
 */
@Tag("system")
final class DebianPackageTest {
    private static final String UNIT = "/usr/lib/systemd/system/mortise.service";
    private static final String CONSUME = "kcat -m 120 -b localhost:9092 -C -t factory -e -q";

    private Guest guest;
    private List<String> manual;
    private Path deb;

    @BeforeEach
    void boot() throws Exception {
        guest = Guest.debian();
        manual = Packages.manual("Debian and Ubuntu");
        deb = Packages.namedIn(manual.getFirst());
        guest.receive(deb);
    }

    @AfterEach
    void halt() {
        if (guest != null) {
            guest.close();
        }
    }

    private String unit(String key) throws Exception {
        return Files.readAllLines(guest.file(UNIT)).stream()
                .filter(line -> line.startsWith(key + "="))
                .map(line -> line.substring(key.length() + 1))
                .findFirst()
                .orElseThrow();
    }

    /** Returns when {@code systemctl start} would. */
    private Command startService() throws Exception {
        String user = guest.run("echo $(id -u %1$s):$(id -g %1$s)".formatted(unit("User"))).strip();
        String begin = "cd %s; umask %s; ".formatted(unit("WorkingDirectory"), unit("UMask"));
        Command broker = guest.start(user, begin + "echo pid $$.; exec " + unit("ExecStart"));
        String pid = broker.await("pid ([0-9]+)\\.").group(1);
        guest.start(user, begin + unit("ExecStartPost").replace("$MAINPID", pid)).succeeds();
        broker.await("Mortise is ready");
        return broker;
    }

    @Test
    void twoCommandsGiveAServiceWhoseDataOutlivesThePackage() throws Exception {
        assertThat(manual).hasSize(2);
        guest.run(manual.get(0));
        assertThat(guest.file("/etc/systemd/system/multi-user.target.wants/mortise.service"))
                .isSymbolicLink();
        assertThat(guest.run("stat -c '%U:%G %a' /etc/mortise /var/lib/mortise").lines())
                .containsExactly("root:mortise 2750", "mortise:mortise 750");
        assertThat(
                        Command.shell(
                                "systemd-analyze verify --man=no --recursive-errors=no"
                                        + " --root=\"$1\" mortise.service",
                                guest.file("/")))
                .isEmpty();
        Command broker = startService();

        String link = guest.run(manual.get(1));
        guest.client(Packages.manual("The first message").getFirst()).succeeds();

        assertThat(guest.messagesInConsole(link, "factory")).contains("21.5");
        assertThat(guest.start(Guest.NOBODY, "mortise status").fails()).contains("sudo");
        Guest.assertUsesShippedCache(broker, "/usr/lib/mortise");
        assertThat(guest.run("find /var/lib/mortise ! -user mortise -o -name '*.aot'")).isEmpty();
        Guest.assertStopsCleanly(broker);

        guest.run("echo '# mine' >> /etc/mortise/mortise.yaml; dpkg --remove mortise");

        assertThat(guest.file("/usr/lib/mortise")).doesNotExist();
        assertThat(guest.file("/etc/mortise/mortise.yaml")).content().endsWith("# mine\n");
        assertThat(guest.run("dpkg --purge mortise")).contains("stays in /var/lib/mortise");
        assertThat(guest.file("/etc/mortise")).doesNotExist();
        assertThat(guest.file("/var/lib/mortise/meta.properties")).exists();
    }

    @Test
    @Tag("deep")
    void anUpgradeKeepsConfigurationAndData() throws Exception {
        guest.run(manual.getFirst());
        guest.run(
                """
                echo 'eventLoops: 1' >> /etc/mortise/mortise.yaml
                echo 'MORTISE_LISTENERS__MQTT__PORT=1999' >> /etc/mortise/mortise.env
                """);
        Command broker = startService();
        guest.client("mosquitto_pub -p 1999 -t factory/a -q 1 -m before").succeeds();
        Guest.assertStopsCleanly(broker);

        guest.run(
                """
                dpkg-deb --raw-extract %s next
                sed -i 's/^Version: .*/&+1/' next/DEBIAN/control
                echo '# new' >> next/etc/mortise/logging.properties
                dpkg-deb -Znone --build next next.deb
                apt install -y ./next.deb
                """
                        .formatted(deb.getFileName()));
        broker = startService();

        assertThat(guest.run("dpkg-query --show mortise")).endsWith("+1\n");
        assertThat(guest.file("/etc/mortise/mortise.yaml")).content().endsWith("eventLoops: 1\n");
        assertThat(guest.file("/etc/mortise/logging.properties")).content().endsWith("# new\n");
        guest.client("mosquitto_pub -p 1999 -t factory/a -q 1 -m after").succeeds();
        assertThat(guest.client(CONSUME).succeeds().lines()).containsExactly("before", "after");
        Guest.assertUsesShippedCache(broker, "/usr/lib/mortise");
    }

    @Test
    @Tag("deep")
    void whatRootDoesBelongsToTheService() throws Exception {
        guest.run(manual.getFirst());
        Command broker = guest.start(Guest.ROOT, "cd /root; exec mortise start");
        broker.await("Mortise is ready");
        guest.client("mosquitto_pub -t factory/a -q 1 -m kept").succeeds();
        guest.run(
                """
                cd /root
                cp /usr/lib/mortise/connectors/mortise-connector-mqtt-*.jar own.jar
                mortise plugin install own.jar
                mortise backup create /var/backups/mortise/one
                """);
        Guest.assertStopsCleanly(broker);

        guest.run(
                """
                cd /root
                find /var/lib/mortise -mindepth 1 -delete
                mortise config check
                mortise backup restore /var/backups/mortise/one
                """);
        startService();

        assertThat(guest.client(CONSUME).succeeds()).isEqualTo("kept\n");
        assertThat(guest.run("mortise plugin list")).contains("connector-mqtt");
        assertThat(guest.run("find /var/lib/mortise /var/backups/mortise ! -user mortise"))
                .isEmpty();
        // A single node refuses the command, but its JVM shows the user first.
        String recover = "JDK_JAVA_OPTIONS=-XshowSettings:properties mortise cluster recover";
        assertThat(guest.run(recover + " 2>&1 || true")).contains("user.name = mortise");
    }

    @Test
    @Tag("deep")
    void lintianFindsNothing() throws Exception {
        // The tests build it without compression.
        Command.shell(
                "lintian --allow-root --fail-on error,warning --suppress-tags"
                        + " uses-no-compression-for-data-tarball \"$1\"",
                deb);
    }
}
