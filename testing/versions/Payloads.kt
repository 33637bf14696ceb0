// Kotlin types for UseKotlin.java, which compiles this file.
import io.quorate.core.tx.Phase
import io.quorate.spring.Branch

@JvmInline value class Sku(val code: String)

sealed interface Payment

data class Card(val number: String) : Payment

data class Line(val sku: Sku, private val count: Int = 1)

data class Basket(
    val customer: String,
    internal val note: String?,
    val lines: List<Line>,
    val payment: Payment,
) {
  val size = lines.size
  val customerBytes = customer.toByteArray()
  @Transient val loadedAt = System.nanoTime()

  companion object {
    @JvmStatic fun sample(): Basket = Basket("c1", null, listOf(Line(Sku("lamp"), 2)), Card("4242"))
  }
}

data class Ticket(val seat: String) {
  val serial = sold++

  companion object {
    private var sold = 0

    @JvmStatic fun sample(): Ticket = Ticket("12A")
  }
}

abstract class Event {
  val id: java.util.UUID = java.util.UUID.randomUUID()
}

data class Shipped(val order: String) : Event() {
  companion object {
    @JvmStatic fun sample(): Shipped = Shipped("o1")
  }
}

open class Suspending {
  @Branch(Phase.TRY) open suspend fun hold() {}
}

open class Charging {
  @Branch(Phase.TRY) open fun charge(order: String) {}
}

open class ByReference : Charging() {
  open fun step() = java.util.function.Consumer(::charge)
}

open class ByLambda : Charging() {
  open fun step() = java.util.function.Consumer<String> { charge(it) }
}

open class ByObject : Charging() {
  open fun step(): Runnable = object : Runnable {
    override fun run() = charge("lamp")
  }
}
