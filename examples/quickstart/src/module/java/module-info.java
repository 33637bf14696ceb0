module com.example.trips {
  requires io.quorate.core;
  requires io.quorate.saga;
  requires java.sql;
  requires org.slf4j;
}
