// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.security.BrokerSecurity;
import io.mortise.kernel.security.SigningSecretGuard;
import io.mortise.spi.security.StoredCredential;
import io.mortise.spi.security.UserStore.StoredUser;

import org.jspecify.annotations.Nullable;

/** Predicts whether the {@link SigningSecretGuard} will refuse a request that changes a user. */
final class SigningSecretCheck {
    private SigningSecretCheck() {}

    /**
     * Refuses a change after which the password and the signing secret would be equal. Can take as
     * long as a login.
     *
     * @param user null for a new user
     */
    static void check(
            BrokerSecurity security, String name, AdminCall.Body body, @Nullable StoredUser user) {
        StoredCredential stored =
                user == null ? StoredCredential.NONE : StoredCredential.parse(user.credential());
        String password = body.optional("password");
        String credential = body.optional("credential");
        StoredCredential next =
                credential == null
                        ? stored
                        : stored.withPasswordOf(StoredCredential.parse(credential));
        String secret =
                body.mentions("signingSecret")
                        ? body.optional("signingSecret")
                        : next.signingSecret();
        if (secret == null || body.flag("generate") || body.flag("generateSigningSecret")) {
            return;
        }
        StoredCredential changed = next.withSigningSecret(secret);
        if (secret.equals(password)) {
            throw SigningSecretGuard.refusal(name);
        } else if (password == null && !changed.equals(stored)) {
            security.signingSecrets().check(name, changed);
        }
    }
}
