package dev.concordat.verification.services.store;

import com.github.benmanes.caffeine.jcache.spi.CaffeineCachingProvider;
import dev.concordat.verification.services.plan.Service;
import dev.concordat.verification.services.plan.Service.Setting;
import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.boot.hibernate.autoconfigure.HibernatePropertiesCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;

final class JpaStore implements Store {

    @PersistenceContext
    EntityManager entities;

    static class Beans {
        @Bean
        PersistenceManagedTypes managedTypes() {
            return PersistenceManagedTypes.of(Customer.class.getName(), Wallet.class.getName(), Item.class.getName());
        }

        /** The default cache manager would be shared by all services in this JVM. */
        @Bean
        HibernatePropertiesCustomizer caches(Service service) {
            return properties -> properties.putAll(Map.of(
                    "hibernate.cache.use_second_level_cache", service.has(Setting.CACHES),
                    "hibernate.cache.use_query_cache", service.has(Setting.CACHES),
                    "hibernate.javax.cache.missing_cache_strategy", "create",
                    "hibernate.javax.cache.cache_manager", new CaffeineCachingProvider().getCacheManager()));
        }
    }

    @Override
    public Customer customer(int id) {
        return entities.find(Customer.class, id);
    }

    @Override
    public int balance(int customer) {
        return customer(customer).getWallet().getBalance();
    }

    @Override
    public void setBalance(int customer, int balance) {
        customer(customer).getWallet().setBalance(balance);
    }

    @Override
    public List<String> items(int customer) {
        return entities.createQuery("select id from Item where customer.id = ?1", String.class)
                .setParameter(1, customer)
                .setHint("org.hibernate.cacheable", true)
                .getResultList();
    }

    @Override
    public void insert(int customer, String item) {
        Item entity = Item.of(item, customer(customer));
        entity.getCustomer().getItems().add(entity);
        entities.persist(entity);
    }

    @Override
    public void delete(String item) {
        Optional.ofNullable(entities.find(Item.class, item)).ifPresent(found -> {
            found.getCustomer().getItems().remove(found);
            entities.remove(found);
        });
    }

    @Override
    public void depositInBulk(int customer, int amount) {
        Wallet wallet = entities.find(Wallet.class, customer);
        entities.flush();
        entities.createQuery("update Wallet set balance = balance + ?1 where id = ?2")
                .setParameter(1, amount)
                .setParameter(2, customer)
                .executeUpdate();
        entities.refresh(wallet);
    }

    @Override
    public Loaded load(int id) {
        Customer customer = customer(id);
        return (amount, item) -> {
            Wallet wallet = customer.getWallet();
            wallet.setBalance(wallet.getBalance() + amount);
            customer.getItems().add(Item.of(item, customer));
            return wallet.getBalance();
        };
    }
}
