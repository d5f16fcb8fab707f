package dev.concordat.verification.tcc;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.tcc.TccBranch;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** TCC methods and independent transactions on {@link TenantTicket}s. */
class TenantTickets {

    static final ThreadLocal<String> TENANT = new ThreadLocal<>();

    private final EntityManager entities;

    TenantTickets(EntityManagerFactory factory) {
        this.entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
    }

    /** Hibernate's settings. The resolver has no default tenant. */
    static Map<String, Object> settings() {
        return Map.of(
                "hibernate.hbm2ddl.auto",
                "create-only",
                "hibernate.tenant_identifier_resolver",
                new CurrentTenantIdentifierResolver<String>() {
                    @Override
                    public String resolveCurrentTenantIdentifier() {
                        return Objects.requireNonNull(TENANT.get(), "no tenant");
                    }

                    @Override
                    public boolean validateExistingCurrentSessions() {
                        return true;
                    }
                });
    }

    @TccBranch(name = "issue", confirm = "confirm", cancel = "delete")
    public void issue(TenantTicket ticket) {
        entities.persist(ticket);
    }

    @TccBranch(name = "issue-externally", confirm = "confirm", cancel = "delete", external = true)
    public void issueExternally(TenantTicket ticket) {
        entities.persist(ticket);
    }

    @TccBranch(name = "reserve", confirm = "confirm", cancel = "delete")
    public void reserve(TenantTicket ticket) {
        ticket.state = "reserved";
    }

    /** An argument that holds entities. */
    record Exchange(TenantTicket old, TenantTicket replacement) {}

    @TccBranch(name = "exchange", cancel = "undoExchange")
    public void exchange(Exchange exchange) {
        exchange.old().state = "exchanged";
        entities.persist(exchange.replacement());
    }

    @TccBranch(name = "offer", cancel = "undoExchange")
    public void offer(Exchange exchange) {
        entities.persist(exchange.replacement());
    }

    void undoExchange(Exchange exchange) {
        delete(exchange.replacement());
    }

    void confirm(TenantTicket ticket) {
        ticket.state += " confirmed";
        entities.merge(ticket);
    }

    void delete(TenantTicket ticket) {
        entities.createQuery("delete from Ticket where id = :id")
                .setParameter("id", ticket.id)
                .executeUpdate();
    }

    @Transactional(readOnly = true)
    public TenantTicket find(long id) {
        return entities.find(TenantTicket.class, id);
    }

    @Transactional
    public TenantTicket save(TenantTicket ticket) {
        return entities.merge(ticket);
    }

    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public void independently(Runnable work) {
        work.run();
    }

    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public void flag(TenantTicket ticket) {
        ticket.state = "flagged";
    }

    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public List<String> states() {
        return entities.createQuery("select state from Ticket", String.class).getResultList();
    }

    @GlobalTransactional(propagation = dev.concordat.participant.Propagation.REQUIRES_NEW)
    @Transactional(propagation = Propagation.SUPPORTS)
    public void inAnotherGlobalTransaction(Runnable work) {
        work.run();
    }

    @GlobalTransactional(propagation = dev.concordat.participant.Propagation.NOT_SUPPORTED)
    public void withoutGlobalTransaction(Runnable work) {
        work.run();
    }
}
