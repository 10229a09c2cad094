// A customer of the shop: axios, with five attempts.
import axios from 'axios';

export async function placeOrder(id) {
  for (let attempt = 1; ; attempt++) {
    const response = await axios
      .post('http://order:8080/orders', { id }, { timeout: 2000 })
      .catch((error) => error);
    if (response.status === 200) return response.data;
    if (attempt === 5) throw response;
    await new Promise((resolve) => setTimeout(resolve, 300));
  }
}
