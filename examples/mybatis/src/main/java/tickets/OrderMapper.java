package tickets;

import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Mapper;
import org.apache.ibatis.annotations.Param;
import org.apache.ibatis.annotations.Update;

@Mapper
interface OrderMapper {
  @Insert("insert into orders (id, seats) values (#{id}, #{seats})")
  void insert(Order order);

  @Update("update orders set paid = #{cents} where id = #{id}")
  void setPaid(@Param("id") String id, @Param("cents") int cents);
}
