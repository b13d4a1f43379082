// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.security.BrokerSecurity;
import io.mortise.kernel.security.SecretComparison;
import io.mortise.spi.security.StoredCredential;
import io.mortise.spi.security.UserStore.StoredUser;

import org.jspecify.annotations.Nullable;

/** Keeps a user's password out of its signing secret, which is stored unhashed. */
final class SigningSecretCheck {
    private SigningSecretCheck() {}

    /**
     * Refuses a change after which the two would be equal. Can take as long as a login.
     *
     * @param user null for a new user
     */
    static void check(BrokerSecurity security, AdminCall.Body body, @Nullable StoredUser user) {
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
        boolean changes = !next.withSigningSecret(secret).equals(stored);
        if (password != null
                ? password.equals(secret)
                : changes && SecretComparison.isPasswordOf(security, secret, next)) {
            throw AdminCall.invalid(
                    "the signing secret must differ from the password, because it is stored"
                            + " unhashed");
        }
    }
}
