// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.outside;

import io.mortise.tests.outside.SampleBundle.Edit;

import java.util.List;
import java.util.stream.Stream;

/** A mistake in the archetype's protocol, with the check that must find it and its message. */
enum ProtocolDefect {
    ACCEPTS_ANY_PASSWORD(
            "refusesAWrongPasswordAndAnUnknownUser",
            "can publish",
            connection(
                    "this::authenticated);",
                    """
                    (_, _) -> authenticated(new Admission(new io.mortise.spi.security.Principal(
                            new io.mortise.spi.TenantId(command.subject().split("@")[1]),
                            command.subject(), false), Admission.UNLIMITED), null));
                    """)),
    ADMITS_ANONYMOUS_CLIENTS(
            "refusesAnAnonymousClient",
            "an anonymous client can publish",
            connection(
                    "this::authenticated);",
                    """
                    (admission, refusal) -> authenticated(!anonymous ? admission : new Admission(
                            io.mortise.spi.security.Principal.ANONYMOUS, Admission.UNLIMITED),
                            refusal));
                    """)),
    WRITES_WITHOUT_THE_RULES(
            "refusesADeniedWrite",
            "a denied publish is acknowledged",
            new Edit("Command", "session.publish(", "session.publishAuthorized(")),
    READS_WITHOUT_THE_RULES(
            "deliversNothingToADeniedReader",
            "the messages of a denied reader",
            readsTheLog("true")),
    CHECKS_THE_READ_RIGHT_ONCE(
            "aWithdrawnRightEndsAnOpenSubscription",
            "a subscriber receives nothing after its right is withdrawn",
            readsTheLog("answer.equals(\"OK\")")),
    KEEPS_A_DELETED_USER(
            "deletingAUserClosesItsConnections",
            "the connections of a deleted user are closed",
            opensItsOwnSession("connection().established();")),
    IS_NOT_LISTED(
            "aClientPublishesAndIsListedInItsOwnTenant",
            "each client is listed in its tenant",
            opensItsOwnSession("connection().established();")),
    MIXES_THE_TENANTS(
            "aSubscriberReceivesOnlyFromItsOwnTenant",
            "one tenant",
            connection(
                    "private boolean ended;",
                    """
                    private boolean ended;
                    static final java.util.Set<LineConnection> SUBSCRIBERS =
                            java.util.concurrent.ConcurrentHashMap.newKeySet();
                    """),
            connection(
                    "backlog.remove().run(session, answers.reserve());",
                    """
                    Command command = backlog.remove();
                    if (command.publishes()) {
                        String line = "MSG " + command.subject() + " "
                                + new String(command.text(), UTF_8);
                        SUBSCRIBERS.forEach(it -> it.loop.executor().execute(() -> it.write(line)));
                        command.run(session, answers.reserve());
                    } else {
                        SUBSCRIBERS.add(this);
                        answers.reserve().accept("OK");
                    }
                    """)),
    IS_NOT_COUNTED(
            "keepsTheQuotaOfConnections",
            "a client is refused at the quota of connections",
            opensItsOwnSession(
                    "connection().identified(clientId, admission.principal());"
                            + " connection().established();")),
    IGNORES_FULL_STORAGE(
            "keepsTheQuotaOfStoredBytes",
            "a publish is refused at the quota of storage",
            new Edit(
                    "Command",
                    "String verb;",
                    "String verb; static io.mortise.spi.broker.Publisher publisher;"),
            new Edit("Command", "session.publish(", "publisher.publish("),
            connection(
                    "var temporary =",
                    """
                    Command.publisher = client.openPublisher(() -> {});
                    Command.publisher.skipStorageCheck();
                    var temporary =
                    """)),
    PUBLISHES_UNMETERED(
            "keepsThePublishRate",
            "a publisher is kept to the publish rate",
            opensItsOwnSession("connection().admit(clientId, admission);")),
    DELIVERS_UNMETERED(
            "keepsTheConsumeRate",
            "a subscriber is kept to the consume rate",
            opensItsOwnSession("connection().admit(clientId, admission);")),
    TAKES_EACH_READ_FOR_A_FRAME(
            "understandsSplitFrames",
            "A client failed when its frames were split",
            new Edit("LineServer", ".addLast(new LineBasedFrameDecoder(maxLineBytes))", ""),
            new Edit("LineHandler", "line.toString(UTF_8)", "line.toString(UTF_8).strip()")),
    BUFFERS_FOR_A_SLOW_READER(
            "aSlowReaderTakesBoundedMemoryAndDelaysNobody",
            "the growth of memory",
            new Edit("LineReceiver", "!client.outbox().isWritable()", "false")),
    ACKNOWLEDGES_EARLY(
            "acknowledgesOnlyAfterTheDiskHasTheMessage",
            "acknowledged before it is on the disk",
            new Edit("Command", "(byte) 1", "(byte) 0")),
    ACKNOWLEDGES_A_FAILED_WRITE(
            "doesNotAcknowledgeAFailedWrite",
            "acknowledged although the disk failed",
            new Edit("Command", "answer.accept(result(refusal))", "answer.accept(\"OK\")")),
    LEAKS_ITS_FRAMES(
            "leaksNoBuffers",
            "leaked buffers",
            new Edit("LineHandler", "isText(line, UTF_8)", "isText(line.retain(), UTF_8)")),
    STAYS_LOADED(
            "uninstallingClosesTheClientsAndUnloadsTheClasses",
            "are still in memory",
            new Edit(
                    "LineProtocol",
                    "return server;",
                    """
                    System.getProperties().put("%s", server);
                    return server;
                    """
                            .formatted(ProtocolDefect.LEAK_PROPERTY)));

    /** The system property in which {@link #STAYS_LOADED} leaves an object. */
    static final String LEAK_PROPERTY = "mortise.protocol.leak";

    private final String check;
    private final String message;

    @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
    private final List<Edit> edits;

    ProtocolDefect(String check, String message, Edit... edits) {
        this.check = check;
        this.message = message;
        this.edits = List.of(edits);
    }

    /** Returns the name of the kit's method that must fail. */
    String check() {
        return check;
    }

    /** Returns a part of the message with which the check must fail. */
    String message() {
        return message;
    }

    List<Edit> edits() {
        return edits;
    }

    private static Edit connection(String text, String replacement) {
        return new Edit("LineConnection", text, replacement);
    }

    /** Adds the edits that give {@code LineConnection} a field {@code broker}. */
    private static Edit[] withBroker(Edit... edits) {
        Stream<Edit> field =
                Stream.of(
                        connection(
                                "private boolean ended;",
                                "private boolean ended; io.mortise.spi.broker.Broker broker;"),
                        new Edit(
                                "LineServer",
                                "accepted.channel()",
                                "client.broker = context.broker(); accepted.channel()"));
        return Stream.concat(field, Stream.of(edits)).toArray(Edit[]::new);
    }

    /** Opens the session without the kernel's admission, after the given statements. */
    private static Edit[] opensItsOwnSession(String statements) {
        return withBroker(
                connection(
                        "AdmittedClient client = connection().admit(clientId, admission);",
                        statements),
                connection(
                        "client.openSession(temporary,",
                        """
                        broker.sessions().open(new io.mortise.spi.broker.Sessions.SessionRequest(
                                admission.principal(), "127.0.0.1", clientId, loop.executor(),
                                true, 0, 1, null),
                        """));
    }

    /** Serves a subscription from the log, if the condition on the session's answer is true. */
    private static Edit[] readsTheLog(String condition) {
        return withBroker(
                connection(
                        "private final Security security;",
                        "private final Security security; io.mortise.spi.TenantId tenant;"),
                connection(
                        "var temporary =",
                        "tenant = admission.principal().tenant(); var temporary ="),
                new Edit("LineReceiver", "client.write(", "String.valueOf("),
                connection(
                        "backlog.remove().run(session, answers.reserve());",
                        """
                        Command command = backlog.remove();
                        var reply = answers.reserve();
                        command.run(session, command.publishes() ? reply : answer -> {
                            if (%s) {
                                var log = broker.topics().find(tenant, command.subject()).partition(0);
                                broker.messages().read(log, 0, loop.executor(), message -> {
                                    write("MSG " + message.address() + " "
                                            + message.payload().toString(UTF_8));
                                    return true;
                                });
                                answer = "OK";
                            }
                            reply.accept(answer);
                        });
                        """
                                .formatted(condition)));
    }
}
