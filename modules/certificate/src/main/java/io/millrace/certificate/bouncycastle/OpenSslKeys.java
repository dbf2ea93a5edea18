package io.millrace.certificate.bouncycastle;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.StringReader;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.bc.BcPEMDecryptorProvider;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcePKCSPBEInputDecryptorProviderBuilder;

/// Converts the forms of private keys that the JDK does not read: PKCS #1, SEC 1, and encrypted keys.
final class OpenSslKeys {

    private OpenSslKeys() {}

    /// The key as PKCS #8, not encrypted.
    static byte[] toPkcs8(String pem, String password) throws IOException {
        try (var parser = new PEMParser(new StringReader(pem))) {
            return decrypt(parser.readObject(), password).getEncoded();
        } catch (PKCSException | RuntimeException e) { // a wrong password gives any bytes to parse
            throw new IOException("the key cannot be read", e);
        }
    }

    private static PrivateKeyInfo decrypt(Object parsed, String password) throws IOException, PKCSException {
        return switch (parsed) {
            case PEMKeyPair pair -> pair.getPrivateKeyInfo();
            case PEMEncryptedKeyPair pair ->
                pair.decryptKeyPair(new BcPEMDecryptorProvider(bytesOf(password)))
                        .getPrivateKeyInfo();
            case PKCS8EncryptedPrivateKeyInfo key -> Pkcs8.decrypt(key, password.toCharArray());
            default -> throw new IOException("it is not a private key");
        };
    }

    /// OpenSSL takes the password in UTF-8, and the library takes one byte of each character.
    private static char[] bytesOf(String password) {
        return new String(password.getBytes(UTF_8), ISO_8859_1).toCharArray();
    }

    /// A class of its own, because the provider is large, and only this form needs it. It is not registered.
    private static final class Pkcs8 {

        private static final BouncyCastleProvider PROVIDER = new BouncyCastleProvider();

        static PrivateKeyInfo decrypt(PKCS8EncryptedPrivateKeyInfo key, char[] password) throws PKCSException {
            return key.decryptPrivateKeyInfo(new JcePKCSPBEInputDecryptorProviderBuilder()
                    .setProvider(PROVIDER)
                    .build(password));
        }
    }
}
