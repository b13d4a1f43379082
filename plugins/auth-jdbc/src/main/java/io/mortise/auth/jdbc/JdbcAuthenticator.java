// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jdbc;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.mortise.auth.jdbc.Query.Placeholder;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.ClientOrigin;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.ExternalAuthenticator;
import io.mortise.spi.security.GroupSource;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeoutException;

/** Turns the rows of the database into verdicts and groups. Thread-safe. */
final class JdbcAuthenticator implements ExternalAuthenticator, GroupSource {
    private static final Verdict WRONG =
            deny(Reason.BAD_CREDENTIALS, "user name or password is wrong");
    private static final Verdict UNAVAILABLE =
            deny(Reason.NOT_READY, "the database of users is unavailable");
    private static final Verdict BUSY =
            deny(Reason.BUSY, "too many passwords are waiting to be checked");

    private final UserTable users;
    private final RowReader rows;
    private final PasswordChecker passwords;
    private final Warnings warnings;
    private final int maxConcurrentCalls;

    JdbcAuthenticator(
            UserTable users, PasswordChecker passwords, Warnings warnings, int maxConcurrentCalls) {
        this.users = users;
        this.rows = users.reader();
        this.passwords = passwords;
        this.warnings = warnings;
        this.maxConcurrentCalls = maxConcurrentCalls;
    }

    @Override
    public int maxConcurrentCalls() {
        return maxConcurrentCalls;
    }

    @Override
    public boolean usesClientDetails() {
        return !users.loginQuery().usesOnly(Placeholder.USERNAME, Placeholder.PASSWORD);
    }

    @Override
    public Verdict authenticate(Credentials credentials) {
        return authenticate(credentials, ClientOrigin.UNKNOWN);
    }

    @Override
    public Verdict authenticate(Credentials credentials, ClientOrigin origin) {
        String name = requireNonNull(credentials.username());
        byte[] password = requireNonNullElse(credentials.password(), new byte[0]);
        Map<Placeholder, String> values =
                LoginValues.of(users.loginQuery(), credentials, password, origin);
        if (values == null) {
            return WRONG;
        }
        try {
            Row row = users.findForLogin(values);
            if (row != null) {
                return verify(row, name, password);
            }
            // If the query compares the password, a wrong one must not admit an anonymous client.
            return values.containsKey(Placeholder.PASSWORD) ? WRONG : Verdict.ABSTAIN;
        } catch (InvalidRowException e) {
            warnings.invalidRow(name, String.valueOf(e.getMessage()));
            return WRONG;
        } catch (IOException e) {
            warnings.unavailable(String.valueOf(e.getMessage()));
            return UNAVAILABLE;
        } catch (TimeoutException _) {
            return BUSY;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return BUSY;
        }
    }

    private Verdict verify(Row row, String sentName, byte[] password)
            throws InvalidRowException, IOException, TimeoutException, InterruptedException {
        if (!passwords.matches(password, row.bytes(RowReader.SALT), row.bytes(RowReader.HASH))) {
            return WRONG;
        }
        Principal user = rows.principal(row);
        // Otherwise the user would be admitted, and then disconnected by each poll.
        if (users.canPoll() && !user.name().equals(sentName) && currentRow(user) == null) {
            throw new InvalidRowException("a poll does not find it by its 'username'");
        }
        return Verdict.accept(new Admission(user, Admission.UNLIMITED, rows.groups(row)));
    }

    private static Verdict deny(Reason reason, String message) {
        return Verdict.deny(new Refusal(reason, message));
    }

    @Override
    public boolean canLookUpGroups() {
        return users.canPoll();
    }

    @Override
    public @Nullable Set<String> groups(Principal user) throws IOException {
        try {
            Row row = currentRow(user);
            return row == null ? null : rows.groups(row);
        } catch (InvalidRowException e) {
            warnings.invalidRow(user.name(), String.valueOf(e.getMessage()));
            return null;
        }
    }

    /** Returns null if the user was deleted, renamed or moved to another tenant. */
    private @Nullable Row currentRow(Principal user) throws IOException, InvalidRowException {
        Row row = users.findByName(user.name());
        return row != null && rows.principal(row).equals(user) ? row : null;
    }

    @Override
    public void close() {
        users.close();
    }
}
