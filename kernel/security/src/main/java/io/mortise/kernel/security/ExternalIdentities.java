// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.config.Role;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataImage.UserKey;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Authenticator.Verdict;
import io.mortise.spi.security.CertificateLogin;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.ExternalAuthenticator;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

/**
 * Checks the identities that come from outside the broker: from a certificate or from an {@link
 * ExternalAuthenticator}.
 */
final class ExternalIdentities {
    private static final int MAX_NAME_LENGTH = 255;

    private ExternalIdentities() {}

    /**
     * Returns the verdict on a certificate. A certificate may name a stored user of the listener's
     * tenant. It must not name an administrator, because the applicant usually chooses the
     * certificate's subject.
     */
    static Verdict ofCertificate(CertificateLogin login, MetadataImage image) {
        String name = login.user();
        if (name.isEmpty()) {
            return deny("the certificate must have exactly one name of the kind in tls.login.user");
        } else if (!isValidName(name)) {
            return deny("the certificate's user name is reserved, too long or not printable");
        }
        var user = new Principal(login.tenant(), name, false);
        String conflict = conflict(user, image);
        return conflict == null
                ? Verdict.accept(new Admission(user, Admission.UNLIMITED, login.groups()))
                : deny(conflict);
    }

    /** Returns true if the stored users and rules let a certificate name this user. */
    static boolean mayBeCertified(Principal user, MetadataImage image) {
        return conflict(user, image) == null;
    }

    private static @Nullable String conflict(Principal user, MetadataImage image) {
        if (!image.usersNamed(user.name()).isEmpty()
                && image.users().find(new UserKey(user.tenant(), user.name())) == null) {
            return "the certificate names a stored user of another tenant";
        }
        return Roles.held(image, user.tenant(), user.name()).contains(Role.ADMINISTRATOR)
                ? "the certificate names an administrator, who needs a password"
                : null;
    }

    /** Returns true if credentials may leave the broker. Those of stored users never do. */
    static boolean mayAsk(Credentials credentials, MetadataImage image) {
        String name = credentials.username();
        return name != null && !name.isEmpty() && image.usersNamed(name).isEmpty();
    }

    /** Returns an external authenticator's verdict, or a denial if it accepts what it must not. */
    static Verdict checked(Verdict verdict, Credentials credentials, MetadataImage image) {
        Principal user = verdict.principal();
        if (user == null) {
            return verdict;
        }
        byte[] password = credentials.password();
        // A directory may ignore case or spaces, and so turn another name into a stored user's.
        boolean valid =
                password != null
                        && password.length > 0
                        && !user.anonymous()
                        && isValidName(user.name())
                        && image.usersNamed(user.name()).isEmpty();
        return valid ? verdict : deny("user name or password is wrong");
    }

    private static boolean isValidName(String name) {
        return !name.isEmpty()
                && name.length() <= MAX_NAME_LENGTH
                && name.chars().noneMatch(Character::isISOControl)
                && !name.equals(RulePrincipals.EVERYONE)
                && !name.equals(Principal.ANONYMOUS.name());
    }

    private static Verdict deny(String why) {
        return Verdict.deny(new Refusal(Reason.BAD_CREDENTIALS, why));
    }
}
