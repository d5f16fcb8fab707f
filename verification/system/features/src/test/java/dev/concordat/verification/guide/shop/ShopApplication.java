package dev.concordat.verification.guide.shop;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.data.repository.CrudRepository;

/** The parts of both services that the guide does not show. */
@EnableAutoConfiguration
@EnableJpaRepositories(considerNestedRepositories = true)
public class ShopApplication {
    public interface OrderRepository extends CrudRepository<Order, Long> {}

    public interface ItemRepository extends CrudRepository<Item, String> {}
}
