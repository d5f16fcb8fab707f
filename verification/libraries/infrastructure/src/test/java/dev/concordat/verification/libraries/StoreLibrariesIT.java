package dev.concordat.verification.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.persistence.EntityManager;
import org.javers.core.Javers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.integration.jdbc.metadata.JdbcMetadataStore;
import org.springframework.integration.jdbc.store.JdbcChannelMessageStore;
import org.springframework.integration.jdbc.store.JdbcMessageStore;
import org.springframework.integration.jdbc.store.channel.PostgresChannelMessageStoreQueryProvider;
import org.springframework.messaging.support.GenericMessage;

/** Tests that audit trails and message stores hold only what has committed. */
@Tag("slow")
class StoreLibrariesIT extends ShopFixture {

    @Test
    void enversParticipates(@Autowired EntityManager entities) {
        int revisions = column("select rev from revinfo").size();

        assertParticipates(
                "select id from article_aud", inLocalTransaction(id -> entities.persist(new Article(id, 1))));

        assertThat(column("select rev from revinfo")).hasSize(revisions + 1);
    }

    @Test
    void javersParticipates(@Autowired Javers javers) {
        assertParticipates(
                "select state::json ->> 'id' from jv_snapshot",
                inLocalTransaction(id -> javers.commit("author", new Article(id, 1))));
    }

    @Test
    void integrationMessageStoreParticipates() {
        JdbcMessageStore store = new JdbcMessageStore(dataSource);

        assertParticipates(
                "select group_key from int_group_to_message",
                inLocalTransaction(id -> store.addMessagesToGroup(id, new GenericMessage<>("text"))));
    }

    @Test
    void integrationChannelStoreParticipates() {
        JdbcChannelMessageStore store = new JdbcChannelMessageStore(dataSource);
        store.setChannelMessageStoreQueryProvider(new PostgresChannelMessageStoreQueryProvider());
        store.afterPropertiesSet();

        assertParticipates(
                "select group_key from int_channel_message",
                inLocalTransaction(id -> store.addMessageToGroup(id, new GenericMessage<>("text"))));
    }

    @Test
    void integrationMetadataStoreParticipates() {
        JdbcMetadataStore store = new JdbcMetadataStore(dataSource);
        store.afterPropertiesSet();

        assertParticipates(
                "select metadata_key from int_metadata_store", inLocalTransaction(id -> store.put(id, "value")));
    }
}
