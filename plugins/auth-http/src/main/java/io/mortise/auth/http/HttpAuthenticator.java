// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.ExternalAuthenticator;
import io.mortise.spi.security.GroupNames;
import io.mortise.spi.security.GroupSource;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** Turns the service's answers into verdicts and groups. Thread-safe. */
final class HttpAuthenticator implements ExternalAuthenticator, GroupSource {
    /** The limit for the user name, the password and the client id together. */
    private static final int MAX_CREDENTIALS_LENGTH = 64 << 10;

    private static final Verdict WRONG = deny("user name or password is wrong");
    private static final Verdict UNAVAILABLE =
            Verdict.deny(
                    new Refusal(Reason.NOT_READY, "the authentication service is unavailable"));

    private final HttpSettings settings;
    private final ServiceClient client;
    private final FailureLog failures;

    HttpAuthenticator(HttpSettings settings, ServiceClient client, FailureLog failures) {
        this.settings = settings;
        this.client = client;
        this.failures = failures;
    }

    @Override
    public boolean usesClientDetails() {
        return settings.sendClientDetails();
    }

    @Override
    public Verdict authenticate(Credentials credentials) {
        String name = requireNonNull(credentials.username());
        byte[] password = requireNonNullElse(credentials.password(), new byte[0]);
        String clientId = settings.sendClientDetails() ? credentials.clientId() : "";
        if (name.length() + password.length + clientId.length() > MAX_CREDENTIALS_LENGTH) {
            return deny("the credentials are longer than " + MAX_CREDENTIALS_LENGTH + " bytes");
        }
        try {
            HttpResponse<byte[]> response =
                    client.post(settings.url(), fields(name, password, credentials));
            boolean refused = response.statusCode() == 401 || response.statusCode() == 403;
            return refused ? WRONG : verdict(answer(response), name);
        } catch (CharacterCodingException _) {
            return deny("the password is not UTF-8 text");
        } catch (IOException e) {
            failures.warn(e);
            return UNAVAILABLE;
        }
    }

    /** Decodes the password strictly, because different passwords must not become the same text. */
    private Map<String, String> fields(String name, byte[] password, Credentials credentials)
            throws CharacterCodingException {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("username", name);
        fields.put("password", UTF_8.newDecoder().decode(ByteBuffer.wrap(password)).toString());
        if (settings.sendClientDetails()) {
            InetAddress address = credentials.remote().getAddress();
            fields.put("clientid", credentials.clientId());
            fields.put("protocol", credentials.protocol());
            fields.put("peerhost", address == null ? "" : address.getHostAddress());
        }
        return fields;
    }

    /** RabbitMQ's HTTP backend also accepts the status 201, and ignores the result's case. */
    private Answer answer(HttpResponse<byte[]> response) throws IOException {
        boolean forRabbitMq = settings.format() == BodyFormat.FORM;
        int status = response.statusCode();
        if (status == 200 || (status == 201 && forRabbitMq)) {
            return Answer.parse(response.body(), forRabbitMq);
        } else if (status == 204) {
            return Answer.of(Answer.Result.ALLOW);
        }
        throw new IOException("the response has status " + status);
    }

    private Verdict verdict(Answer answer, String name) {
        return switch (answer.result()) {
            case ALLOW -> accept(answer, name);
            case DENY -> WRONG;
            case IGNORE -> Verdict.ABSTAIN;
        };
    }

    private Verdict accept(Answer answer, String name) {
        // No group can be omitted, because a rule may deny something to it.
        if (answer.groups().size() > GroupNames.MAX_GROUPS) {
            return deny("the user is in more than " + GroupNames.MAX_GROUPS + " groups");
        }
        var user =
                new Principal(
                        requireNonNullElse(answer.tenant(), settings.tenant()),
                        requireNonNullElse(answer.user(), name),
                        false);
        return Verdict.accept(new Admission(user, Admission.UNLIMITED, answer.groups()));
    }

    private static Verdict deny(String why) {
        return Verdict.deny(new Refusal(Reason.BAD_CREDENTIALS, why));
    }

    @Override
    public boolean canLookUpGroups() {
        return settings.groupsUrl() != null;
    }

    /**
     * {@inheritDoc}
     *
     * <p>The statuses 401 and 403 are failures here. They refuse the broker rather than the user,
     * and must not disconnect every user.
     */
    @Override
    public @Nullable Set<String> groups(Principal user) throws IOException {
        Map<String, String> fields =
                Map.of("username", user.name(), "tenant", user.tenant().name());
        Answer answer = answer(client.post(requireNonNull(settings.groupsUrl()), fields));
        boolean moved = answer.tenant() != null && !answer.tenant().equals(user.tenant());
        return answer.result() == Answer.Result.ALLOW && !moved ? answer.groups() : null;
    }

    @Override
    public void close() {
        client.close();
    }
}
