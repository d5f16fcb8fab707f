package dev.concordat.verification.benchmark.tpcc.orders;

import dev.concordat.verification.benchmark.tpcc.Terminal;
import dev.concordat.verification.benchmark.tpcc.customers.CustomerController;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.client.RestClient;

/** The Payment transaction (clause 2.5.2). */
public class PaymentService {

    private final Warehouse.Repository warehouses;
    private final District.Repository districts;
    private final RestClient customers;

    PaymentService(Warehouse.Repository warehouses, District.Repository districts, RestClient customers) {
        this.warehouses = warehouses;
        this.districts = districts;
        this.customers = customers;
    }

    @Transactional
    public CustomerController.Receipt pay(Terminal.Payment payment) {
        Warehouse warehouse = warehouses.lock(payment.warehouse());
        warehouse.receive(payment.amount());
        District district = districts.lock(payment.district());
        district.receive(payment.amount());
        return customers
                .post()
                .uri("/payments")
                .body(new CustomerController.PaymentRequest(payment, warehouse.name + "    " + district.name))
                .retrieve()
                .requiredBody(CustomerController.Receipt.class);
    }
}
