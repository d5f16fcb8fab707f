package dev.concordat.coordinator.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.verification.support.Authority;
import dev.concordat.verification.support.Certified;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;

/** Tests misconfigured SSL bundles, and bundle changes while a node runs. */
class LiveBundleTest {

    private static final Authority AUTHORITY = Authority.named("cluster");
    private static final Certified NODE = AUTHORITY.certify("n1", "member.concordat");

    private final DefaultSslBundleRegistry bundles = new DefaultSslBundleRegistry();

    private static SslBundle bundle(@Nullable String certificate, @Nullable String key, @Nullable Authority trusted) {
        return SslBundle.of(new PemSslStoreBundle(
                new PemSslStoreDetails(null, certificate, key),
                PemSslStoreDetails.forCertificate(trusted == null ? null : trusted.pem())));
    }

    private static SslBundle bundle(Certified node, @Nullable Authority trusted) {
        return bundle(node.certificatePem(), node.keyPem(), trusted);
    }

    private LiveBundle open(SslBundle bundle, @Nullable String memberName) throws BundleFault {
        bundles.registerBundle("members", bundle);
        return LiveBundle.ofMembers(bundles, "members", memberName);
    }

    private void assertRefused(SslBundle bundle, @Nullable String memberName, String why) {
        assertThatThrownBy(() -> open(bundle, memberName))
                .isInstanceOf(BundleFault.class)
                .hasMessageContaining(why);
    }

    @Test
    void rejectsAnUndefinedBundleAndListsTheDefinedOnes() {
        bundles.registerBundle("web", bundle(NODE, AUTHORITY));

        assertThatThrownBy(() -> LiveBundle.ofMembers(bundles, "members", null))
                .hasMessage("there is no bundle 'members' among web");
    }

    @Test
    void memberBundleRequiresAKey() {
        assertRefused(bundle(null, null, AUTHORITY), null, "has no private key");
    }

    /** Otherwise Java would use its default trust store, with all public CAs. */
    @Test
    void memberBundleRequiresATrustStore() {
        assertRefused(bundle(NODE, null), null, "has no trust store");
    }

    @Test
    void aCertificateThatExpiredIsRefusedAtStart() {
        assertRefused(bundle(AUTHORITY.expired("n1"), AUTHORITY), null, "CN=n1 expired at");
    }

    @Test
    void aKeyOfAnotherCertificateIsRefused() {
        String otherKey = AUTHORITY.certify("n2").keyPem();

        assertRefused(bundle(NODE.certificatePem(), otherKey, AUTHORITY), null, "the private key is not that of");
    }

    @Test
    void aCertificateThatOtherMembersWouldRefuseIsRefusedAtStart() {
        Certified foreign = Authority.named("another").certify("n1");

        assertRefused(bundle(foreign, AUTHORITY), null, "it is of no authority that is trusted here");
    }

    @Test
    void configuredMemberNameIsRequiredInAdditionToTheCa() throws BundleFault {
        assertThat(open(bundle(NODE, AUTHORITY), "member.concordat").get()).isNotNull();
        assertRefusedAgain();
    }

    private void assertRefusedAgain() {
        bundles.registerBundle("client", bundle(AUTHORITY.certify("some-client"), AUTHORITY));

        assertThatThrownBy(() -> LiveBundle.ofMembers(bundles, "client", "member.concordat"))
                .hasMessageContaining("it does not have the DNS name member.concordat");
    }

    /** Spring reads the files lazily. */
    @Test
    void errorNamesAMissingFile() {
        assertRefused(bundle("/nowhere/n1.crt", "/nowhere/n1.key", AUTHORITY), null, "/nowhere/n1.crt");
    }

    @Test
    void serverWithClientCertificatesRequiresATrustStore() throws BundleFault {
        bundles.registerBundle("web", bundle(NODE, null));

        assertThat(LiveBundle.ofServer(bundles, "web", false).get()).isNotNull();
        assertThatThrownBy(() -> LiveBundle.ofServer(bundles, "web", true)).hasMessageContaining("has no trust store");
    }

    /** For participants that have certificates from a public CA and require no client certificate. */
    @Test
    void aClientNeedsNeitherAKeyNorATrustStore() throws BundleFault {
        bundles.registerBundle("calls", bundle(null, null, AUTHORITY));
        bundles.registerBundle("public", bundle(NODE, null));

        assertThat(LiveBundle.ofClient(bundles, "calls").get()).isNotNull();
        assertThat(LiveBundle.ofClient(bundles, "public").get()).isNotNull();
    }

    @Test
    void changedBundleAppliesFromTheNextConnectionOn() throws BundleFault {
        LiveBundle live = open(bundle(NODE, AUTHORITY), null);
        SSLContext before = live.get();

        bundles.updateBundle("members", bundle(AUTHORITY.certify("n1"), AUTHORITY));

        assertThat(live.get()).isNotSameAs(before);
    }

    @Test
    void unusableChangeKeepsThePreviousBundle() throws BundleFault {
        LiveBundle live = open(bundle(NODE, AUTHORITY), null);
        SSLContext before = live.get();

        bundles.updateBundle("members", bundle(AUTHORITY.expired("n1"), AUTHORITY));

        assertThat(live.get()).isSameAs(before);
    }
}
