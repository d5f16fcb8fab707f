/** Black-box tests of deployments with real processes: load balancers, proxies, startup and shutdown. */
@NullMarked
package dev.concordat.verification.deployments;

import org.jspecify.annotations.NullMarked;
