// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.login;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.unboundid.ldap.sdk.Attribute;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.Modification;
import com.unboundid.ldap.sdk.ModificationType;
import com.unboundid.ldap.sdk.RDN;

import io.mortise.connector.testing.ServerProcess;
import io.mortise.connector.testing.TestTools;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.listener.Certificates;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * OpenLDAP's server with TLS. Its certificate is valid for 127.0.0.1, but not for 127.0.0.2, on
 * which it also listens. It accepts an empty password as an anonymous bind, as Active Directory
 * does.
 */
final class Slapd implements AutoCloseable {
    static final String PEOPLE = "ou=people,dc=example";
    static final String GROUPS = "ou=groups,dc=example";
    static final String SERVICE = "cn=mortise,dc=example";
    static final String PASSWORD = "secret";
    private static final String ADMIN = "cn=admin,dc=example";

    private static final String CONFIG =
            """
            include /etc/ldap/schema/core.schema
            include /etc/ldap/schema/cosine.schema
            include /etc/ldap/schema/inetorgperson.schema
            modulepath /usr/lib/ldap
            moduleload back_mdb
            moduleload memberof
            allow bind_anon_dn
            TLSCertificateFile server.crt
            TLSCertificateKeyFile server.key
            database mdb
            suffix dc=example
            rootdn cn=admin,dc=example
            rootpw secret
            directory .
            dbnosync
            access to attrs=userPassword by * auth
            access to * by users read
            overlay memberof
            """;

    private final Path folder;
    private final int port = FreePorts.next();
    private final int tlsPort = FreePorts.next();
    private ServerProcess process;
    private LDAPConnection admin;

    Slapd(Path folder) throws Exception {
        this.folder = Files.createDirectories(folder);
        new Certificates(folder).issue("server", Certificates.EC, 2);
        Files.writeString(folder.resolve("slapd.conf"), CONFIG);
        process = launch();
        admin = connect();
        admin.add("dn: dc=example", "objectClass: domain");
        admin.add("dn: " + PEOPLE, "objectClass: organizationalUnit");
        admin.add("dn: " + GROUPS, "objectClass: organizationalUnit");
        admin.add("dn: " + SERVICE, "objectClass: person", "sn: -", "userPassword: " + PASSWORD);
    }

    private ServerProcess launch() throws IOException, InterruptedException {
        // It listens in this order, so the port that is awaited comes last.
        String urls = String.join(" ", ldaps("127.0.0.2"), ldap("127.0.0.2"), ldaps(), ldap());
        String slapd = TestTools.program("slapd").toString();
        return ServerProcess.start(
                folder, port, List.of(slapd, "-f", "slapd.conf", "-h", urls, "-d", "stats"));
    }

    private LDAPConnection connect() throws LDAPException {
        return new LDAPConnection("127.0.0.1", port, ADMIN, PASSWORD);
    }

    String ldap() {
        return ldap("127.0.0.1");
    }

    String ldap(String host) {
        return "ldap://" + host + ":" + port;
    }

    String ldaps() {
        return ldaps("127.0.0.1");
    }

    String ldaps(String host) {
        return "ldaps://" + host + ":" + tlsPort;
    }

    String caCertificate() throws IOException {
        return Files.readString(folder.resolve("ca.crt"));
    }

    LDAPConnection admin() {
        return admin;
    }

    static String dn(String user) {
        return new RDN("uid", user) + "," + PEOPLE;
    }

    /**
     * Adds a user with the password {@link #PASSWORD}. Its tenant is in the attribute {@code o}.
     */
    void addUser(String name, String tenant, String... groups) throws LDAPException {
        admin.add(
                dn(name),
                new Attribute("objectClass", "inetOrgPerson"),
                new Attribute("cn", "-"),
                new Attribute("sn", "-"),
                new Attribute("o", tenant),
                new Attribute("userPassword", PASSWORD));
        for (String group : groups) {
            join(name, new RDN("cn", group) + "," + GROUPS);
        }
    }

    void join(String user, String groupDn) throws LDAPException {
        if (admin.getEntry(groupDn) == null) {
            admin.add(
                    groupDn,
                    new Attribute("objectClass", "groupOfNames"),
                    new Attribute("member", SERVICE));
        }
        admin.modify(groupDn, new Modification(ModificationType.ADD, "member", dn(user)));
    }

    void leave(String user, String group) throws LDAPException {
        admin.modify(
                "cn=" + group + "," + GROUPS,
                new Modification(ModificationType.DELETE, "member", dn(user)));
    }

    void set(String user, String attribute, String... values) throws LDAPException {
        admin.modify(dn(user), new Modification(ModificationType.REPLACE, attribute, values));
    }

    /** Returns the number of lines in the server's log that contain the text. */
    long logged(String text) throws IOException {
        try (Stream<String> lines = Files.lines(folder.resolve("log"), ISO_8859_1)) {
            return lines.filter(it -> it.contains(text)).count();
        }
    }

    /** Returns the number of times that a user's password was checked. */
    long binds(String user) throws IOException {
        return logged("BIND dn=\"" + dn(user) + "\" method=");
    }

    void stop() throws InterruptedException {
        admin.close();
        process.close();
    }

    void start() throws IOException, InterruptedException, LDAPException {
        process = launch();
        admin = connect();
    }

    @Override
    public void close() throws InterruptedException {
        stop();
    }
}
