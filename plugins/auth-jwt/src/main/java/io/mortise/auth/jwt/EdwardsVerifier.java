// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jwt;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.impl.CriticalHeaderParamsDeferral;
import com.nimbusds.jose.crypto.impl.EdDSAProvider;
import com.nimbusds.jose.util.Base64URL;

import java.security.GeneralSecurityException;
import java.security.Signature;
import java.security.SignatureException;
import java.security.interfaces.EdECPublicKey;

/**
 * Verifies Ed25519 signatures (RFC 8037) with the JDK. The JOSE library's verifier would need an
 * additional dependency.
 */
final class EdwardsVerifier extends EdDSAProvider implements JWSVerifier {
    private static final String ALGORITHM = "Ed25519";

    private final CriticalHeaderParamsDeferral critical = new CriticalHeaderParamsDeferral();
    private final EdECPublicKey key;

    EdwardsVerifier(EdECPublicKey key) throws JOSEException {
        if (!key.getParams().getName().equals(ALGORITHM)) {
            throw new JOSEException(
                    "unsupported curve for token signatures: " + key.getParams().getName());
        }
        this.key = key;
    }

    @Override
    public boolean verify(JWSHeader header, byte[] signed, Base64URL signature)
            throws JOSEException {
        if (!critical.headerPasses(header)) {
            return false;
        }
        try {
            Signature verifying = Signature.getInstance(ALGORITHM);
            verifying.initVerify(key);
            verifying.update(signed);
            return verifying.verify(signature.decode());
        } catch (SignatureException _) {
            return false; // the signature is malformed
        } catch (GeneralSecurityException e) {
            throw new JOSEException(e.getMessage(), e);
        }
    }
}
