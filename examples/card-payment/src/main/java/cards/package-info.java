/**
 * A shop's checkout as a saga. {@code CheckoutSaga} defines its steps: {@code Warehouse} changes
 * the shop's database, and a {@code Provider} calls the payment provider as {@code
 * ProviderSettings} declares. {@code OrderController} starts and cancels orders, and {@code
 * Webhooks} passes the provider's events to the waiting saga.
 */
@NullMarked
package cards;

import org.jspecify.annotations.NullMarked;
